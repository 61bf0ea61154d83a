/**
 * The expiry of leases: when a lease expires, and when its remaining TTL is replicated. {@link
 * io.quorate.core.lease.Lessor} is a deterministic state machine owned by one thread. Which leases
 * exist, and which keys are attached to them, is replicated state of package {@code
 * core.statemachine}.
 */
@NullMarked
package io.quorate.core.lease;

import org.jspecify.annotations.NullMarked;
