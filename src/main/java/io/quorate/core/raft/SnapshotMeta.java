package io.quorate.core.raft;

import io.quorate.base.Membership;

/**
 * The metadata of a snapshot, whose content does not pass through the core.
 *
 * @param index the index of the last entry that the snapshot includes
 * @param term the term of that entry
 * @param membership the membership at {@code index}
 */
public record SnapshotMeta(long index, long term, Membership membership) {}
