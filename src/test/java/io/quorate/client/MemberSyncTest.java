package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.fake.BrokenServer;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.Member;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Endpoints that follow the cluster's member list. */
class MemberSyncTest {
  private final FakeStore store = new FakeStore();

  private static void reconnect(Client client, Http2FaultProxy proxy) {
    proxy.cut();
    Stages.get(client.get("k"));
  }

  @Test
  void followsAddedAndRemovedMembers() {
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        Http2FaultProxy proxy = new Http2FaultProxy(one);
        FakeGrpcMember two = new FakeGrpcMember(store);
        Client client = Client.at(proxy.endpoint()).open()) {
      await()
          .until(() -> {
            Stages.get(client.get("k"));
            return two.count(RpcMethods.RANGE) > 0;
          });
      Member gone = store.members().remove(1);
      reconnect(client, proxy);
      await().until(() -> two.connections() == 0);
      store.members().add(gone);
      reconnect(client, proxy);
      await().until(() -> two.connections() == 1);
    }
  }

  @Test
  void ignoresUnusableClientUrls() {
    try (FakeGrpcMember one = new FakeGrpcMember(store)) {
      for (String url : new String[] {"", "a/b://c", "unix://x:1", "http://no port"}) {
        store.members().add(Member.newBuilder().setID(url.hashCode()).addClientURLs(url).build());
      }
      try (Client client = Client.at(one.endpoint()).open()) {
        for (int i = 0; i < 10; i++) {
          Stages.get(client.put("k", "v"));
        }
      }
    }
  }

  @Test
  void keepsConfiguredEndpointWhenMembersAdvertiseOthers() throws IOException {
    VirtualClock clock = new VirtualClock();
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        Http2FaultProxy proxy = new Http2FaultProxy(one);
        BrokenServer other = new BrokenServer(BrokenServer.Behavior.REFUSES)) {
      store
          .members()
          .set(
              0,
              Member.newBuilder()
                  .setID(one.id())
                  .addClientURLs("http://" + other.endpoint())
                  .build());
      try (Client client = clock.open(Client.at(proxy.endpoint()))) {
        for (int i = 0; i < 10; i++) {
          Stages.get(client.get("k"));
          proxy.cut();
          await().until(() -> client.connectionState().status() != ConnectionState.Status.READY);
          // The longest back-off before a redial.
          clock.advance(Duration.ofSeconds(1));
        }
      }
    }
  }

  @Test
  void usesOnlyConfiguredEndpointsWithoutSync() {
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        FakeGrpcMember two = new FakeGrpcMember(store);
        Client client = Client.at(one.endpoint()).withoutMemberSync().open()) {
      for (int i = 0; i < 10; i++) {
        Stages.get(client.get("k"));
      }
      assertThat(two.connections()).isZero();
      assertThat(one.connections()).isEqualTo(1);
    }
  }

  @Test
  void callsToRemovedMemberEnd() {
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        Http2FaultProxy proxy = new Http2FaultProxy(one);
        FakeGrpcMember two = new FakeGrpcMember(store);
        Client client = Client.at(proxy.endpoint()).callTimeout(WaitLimit.MAX).open()) {
      two.on(RpcMethods.PUT, call -> {});
      two.on(RpcMethods.RANGE, call -> {});
      await()
          .until(() -> {
            client.put("k", "v").exceptionally(why -> null);
            return two.count(RpcMethods.PUT) > 0;
          });
      var read = client.get("k");
      var write = client.put("other", "v").exceptionally(why -> null);
      store.members().remove(1);
      reconnect(client, proxy);
      Stages.get(read);
      Stages.get(write);
    }
  }

  /** Nothing fails until the only member that the client has met is gone. */
  @Test
  void outlivesAllMembersThatItBeganWith() {
    VirtualClock clock = new VirtualClock();
    try (FakeGrpcMember first = new FakeGrpcMember(store);
        Client client = clock.open(Client.at(first.endpoint()))) {
      Stages.get(client.put("k", "v"));
      try (FakeGrpcMember second = new FakeGrpcMember(store)) {
        replace(clock, client, first, second);
        try (FakeGrpcMember third = new FakeGrpcMember(store)) {
          replace(clock, client, second, third);
          assertThat(third.count(RpcMethods.PUT)).isEqualTo(1);
        }
      }
    }
  }

  private void replace(VirtualClock clock, Client client, FakeGrpcMember old, FakeGrpcMember next) {
    int lists = old.count(RpcMethods.MEMBER_LIST);
    clock.advance(client, Duration.ofSeconds(30));
    assertThat(old.count(RpcMethods.MEMBER_LIST)).isGreaterThan(lists);
    clock.advanceUntil(client, () -> client.connectionState().detail().contains(next.endpoint()));
    store.members().remove(0);
    old.close();
    await().until(() -> client.connectionState().detail().equals("http://" + next.endpoint()));
    Stages.get(client.put("k", "v"));
  }

  @Test
  void renewsAnExpiredTokenForTheMemberList() {
    VirtualClock clock = new VirtualClock();
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        Client client = clock.open(Client.at(one.endpoint()).user("alice", "secret"))) {
      Stages.get(client.put("k", "v"));
      one.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.INVALID_AUTH_TOKEN));
      clock.advance(client, Duration.ofSeconds(45));
      assertThat(one.count(RpcMethods.AUTHENTICATE)).isEqualTo(2);
    }
  }
}
