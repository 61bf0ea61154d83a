/** Log events as lines with the fields of etcd's log, written on a dedicated thread. */
@NullMarked
package io.quorate.server.ops.log;

import org.jspecify.annotations.NullMarked;
