/**
 * The Raft algorithm as a pure state machine (Ongaro and Ousterhout, "In Search of an
 * Understandable Consensus Algorithm"; Ongaro's dissertation for pre-vote, leadership transfer and
 * membership changes). It uses no clocks, threads or I/O, so that the actors in {@code node} and
 * the simulator run the same code.
 */
@NullMarked
package io.quorate.core.raft;

import org.jspecify.annotations.NullMarked;
