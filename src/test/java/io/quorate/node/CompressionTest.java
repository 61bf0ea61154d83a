package io.quorate.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster compresses values once all of its members agree. */
class CompressionTest extends SimulatedCluster {
  private static final String TEXT = "pod ".repeat(2_500);

  private boolean isCompressed(Node node, String key) {
    readIndex(node);
    return requireNonNull(node.store().tryRead(view -> view.get(Bytes.utf8(key), view.revision())))
        .kv()
        .value()
        .isCompressed();
  }

  /** Writes {@code key} through each member, after they had time to raise the format. */
  private List<Boolean> compressedBy(String key) {
    nodes.values().forEach(this::readIndex);
    pass(Duration.ofSeconds(5));
    return nodes.values().stream()
        .map(node -> {
          put(node, key, TEXT);
          return isCompressed(leader(), key);
        })
        .toList();
  }

  @Test
  void beginsWhenTheLastMemberAgrees() {
    compresses = true;
    declareVoters(3);
    start(1);
    start(2);
    assertThat(compressedBy("absent")).containsOnly(false);
    compresses = false;
    start(3);
    assertThat(compressedBy("declined")).containsOnly(false);
    compresses = true;
    restart(3);
    assertThat(compressedBy("agreed")).containsOnly(true);
    compresses = false;
    restart(3);
    assertThat(compressedBy("later")).containsExactly(true, true, false);
  }

  @Test
  void aSnapshotKeepsEachValueInItsForm() {
    compresses = true;
    bootstrap(1);
    put(leader(), "plain", TEXT);
    assertThat(compressedBy("text")).containsOnly(true);
    join(leader().maintenance().checkpoint());
    Node added = grow(2, true);
    assertThat(isCompressed(added, "text")).isTrue();
    assertThat(isCompressed(added, "plain")).isFalse();
    assertThat(keys(added)).containsExactly("plain=" + TEXT, "text=" + TEXT);
    assertThat(hash(added)).isEqualTo(hash(leader()));
  }

  @Test
  void aMemberThatHasNotCaughtUpRaisesNoFormat() {
    compresses = true;
    bootstrap(1);
    pass(Duration.ofSeconds(5));
    assertThat(leader().state().compressesValues()).isFalse();
  }
}
