/**
 * Consensus and the replicated state: Raft, revisions, leases, watches and permissions. These
 * packages are deterministic, and use no I/O, clock or thread.
 */
@NullMarked
package io.quorate.core;

import org.jspecify.annotations.NullMarked;
