/**
 * Requests drawn from the grammar of etcd's protocol, and a reference model of the correct
 * responses. The chaos harness, the simulator and the comparison with etcd share both.
 */
@NullMarked
package io.quorate.chaos.grammar;

import org.jspecify.annotations.NullMarked;
