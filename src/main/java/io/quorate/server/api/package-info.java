/**
 * The services of etcd's API, which implement the interfaces that Pekko gRPC generates, and the
 * interceptors in front of their handlers. They run on the threads of connections, so they must not
 * block.
 */
@NullMarked
package io.quorate.server.api;

import org.jspecify.annotations.NullMarked;
