/**
 * The deterministic simulator: whole clusters with the real consensus, state machine, store and
 * watch code, in one thread and in virtual time. All faults and the order of messages follow from
 * one seed.
 */
@org.jspecify.annotations.NullMarked
package io.quorate.simulator;
