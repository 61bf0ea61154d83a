package io.quorate.core.raft;

/**
 * The last entry and the commit index of a log.
 *
 * @param lastIndex the index of the last entry
 * @param lastTerm its term
 * @param commit the commit index
 * @param commitTerm the term of the entry there
 */
public record LogPosition(long lastIndex, long lastTerm, long commit, long commitTerm) {}
