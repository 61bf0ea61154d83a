/**
 * Discovery of the members of a new cluster, by DNS SRV records as in etcd or by a service name,
 * and the client of the Kubernetes API. Loaded only if a flag needs it.
 */
@NullMarked
package io.quorate.net.discovery;

import org.jspecify.annotations.NullMarked;
