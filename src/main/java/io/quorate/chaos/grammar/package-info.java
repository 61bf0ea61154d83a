/**
 * Requests drawn from the grammar of etcd's protocol, and a plain model that says how a server
 * answers them. The chaos harness, the simulator and the comparison with etcd share both.
 */
@NullMarked
package io.quorate.chaos.grammar;

import org.jspecify.annotations.NullMarked;
