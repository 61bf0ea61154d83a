/**
 * How the founders of a cluster find each other through the keys of another one, as etcd's version
 * 3 discovery does. Loaded only if {@code --discovery-endpoints} is given, since it uses the
 * client.
 */
@NullMarked
package io.quorate.server.bootstrap.registry;

import org.jspecify.annotations.NullMarked;
