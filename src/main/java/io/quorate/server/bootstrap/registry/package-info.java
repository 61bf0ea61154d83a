/**
 * etcd's v3 discovery: the initial members find each other through the keys of another cluster.
 * Loaded only if {@code --discovery-endpoints} is given, since it uses the client.
 */
@NullMarked
package io.quorate.server.bootstrap.registry;

import org.jspecify.annotations.NullMarked;
