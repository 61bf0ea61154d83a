package io.quorate.core.raft;

/**
 * The volatile state of a member, which needs no disk.
 *
 * @param role the role of this member
 * @param leader the leader of {@code term}, or {@link HardState#NOBODY} while unknown
 * @param term the term of both
 */
public record SoftState(RoleKind role, long leader, long term) {}
