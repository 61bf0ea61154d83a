/**
 * The server process: how it starts, restarts and stops a member. The packages below this one read
 * the configuration, own the data directory and serve clients; this package connects them. Other
 * programs use only {@link io.quorate.server.EmbeddedMember}, a member without its own process.
 *
 * <p>A supervisor of etcd can supervise this process: flags, defaults, texts and exit codes equal
 * those of etcd 3.7.5 wherever both do the same thing.
 */
@NullMarked
package io.quorate.server;

import org.jspecify.annotations.NullMarked;
