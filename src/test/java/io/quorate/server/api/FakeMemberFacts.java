package io.quorate.server.api;

import io.quorate.node.MemberFacts;

/** A member whose term, revision and leader are set by the test. */
public final class FakeMemberFacts implements MemberFacts {
  public volatile long term = 7;
  public volatile long revision = 1;
  public volatile boolean leader = true;

  @Override
  public long clusterId() {
    return 0xcdf818194e3a8c32L;
  }

  @Override
  public long memberId() {
    return 0x8e9e05c52164694dL;
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public boolean hasLeader() {
    return leader;
  }
}
