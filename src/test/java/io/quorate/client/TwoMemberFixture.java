package io.quorate.client;

import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import org.junit.jupiter.api.AutoClose;

/** Two fake members of one cluster, and a virtual clock for their clients. */
abstract class TwoMemberFixture {
  final VirtualClock clock = new VirtualClock();
  final FakeStore store = new FakeStore();
  @AutoClose final FakeGrpcMember one = new FakeGrpcMember(store);
  @AutoClose final FakeGrpcMember two = new FakeGrpcMember(store);
}
