package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncarnationCheckTest extends PeerFixture {
  private static Bytes ask(TestPeer from, TestPeer to) {
    return from.links
        .request(to.id, 1, Bytes.utf8("x"), Duration.ofHours(1))
        .toCompletableFuture()
        .join();
  }

  @Test
  void membersOfDifferentIncarnationsDoNotConnect() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2);
        LogCapture log = LogCapture.of("io.quorate.net.peer")) {
      a.incarnation = 0xa;
      b.incarnation = 0xb;
      a.links.connect(b.id, List.of(b.url()));
      assertThatThrownBy(() -> ask(a, b))
          .hasMessageContaining("cluster incarnation mismatch: member 2 has b, this member a");
      await().until(() -> log.withValues().toString().contains("cluster incarnation mismatch"));
      assertThat(a.events).isEmpty();
    }
  }

  @Test
  void connectionsOfAnEmptyMemberEndWhenItLearnsOfAnotherIncarnation() {
    try (TestPeer empty = new TestPeer(system, 1);
        TestPeer same = new TestPeer(system, 2);
        TestPeer other = new TestPeer(system, 3)) {
      same.incarnation = 0xa;
      other.incarnation = 0xb;
      empty.connect(same);
      empty.connect(other);
      other.connect(empty);
      assertThat(ask(other, empty)).isEqualTo(Bytes.utf8("x"));

      empty.incarnation = 0xa;
      empty.links.checkIncarnations();
      await().until(() -> empty.links.connectedFor(other.id).isZero());
      await().until(() -> other.links.connectedFor(empty.id).isZero());
      assertThatThrownBy(() -> ask(other, empty)).hasCauseInstanceOf(LinkException.class);
      assertThatThrownBy(() -> ask(empty, other)).hasCauseInstanceOf(LinkException.class);
      empty.links.send(new Message.Heartbeat(1, 2, 3, 4, 5));
      await().until(() -> !same.messages.isEmpty());
      assertThat(empty.events).filteredOn(event -> event.contains(" 2")).containsExactly("up 2");
    }
  }
}
