/**
 * The command line for files, {@code quorate utl}: it saves a snapshot of a member, shows the
 * status of a snapshot, restores members from one, and works on the data of stopped members. This
 * package contains only flags, messages and exit codes; the packages that own the file formats do
 * the rest. Flags, messages and exit codes are those of {@code etcdutl} 3.7.5, where it has the
 * command, and of {@code etcdctl} for requests to a member.
 */
@NullMarked
package io.quorate.tools.utl;

import org.jspecify.annotations.NullMarked;
