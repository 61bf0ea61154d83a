/**
 * The replicated state machine: it applies committed entries to keys, leases, alarms and members.
 * Deterministic: members that apply the same log hold the same state.
 */
@NullMarked
package io.quorate.core.statemachine;

import org.jspecify.annotations.NullMarked;
