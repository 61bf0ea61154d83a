/**
 * The fleet: a Pekko Cluster that runs alongside Raft and takes no part in consensus. It has its
 * own actor system and threads, and knows Raft only through {@link
 * io.quorate.node.fleet.FleetFacts}. Raft neither waits for it nor fails with it.
 */
@NullMarked
package io.quorate.node.fleet;

import org.jspecify.annotations.NullMarked;
