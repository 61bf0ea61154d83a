package io.quorate.core.watch;

/**
 * Where the events of one key range lie in a large revision. Others may lie in between.
 *
 * @param revision the main revision
 * @param firstSub the sub revision of the first event
 * @param lastSub the sub revision of the last event
 */
public record EventSpan(long revision, int firstSub, int lastSub) {}
