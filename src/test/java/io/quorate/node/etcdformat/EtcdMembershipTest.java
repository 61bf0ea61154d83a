package io.quorate.node.etcdformat;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdMembershipTest {
  private static final int ADD = 0;
  private static final int REMOVE = 1;
  private static final int UPDATE = 2;
  private static final int ADD_LEARNER = 3;
  private static final String MISMATCH =
      "etcd's member list does not match its Raft configuration: " + EtcdState.RESTORE;

  @TempDir Path folder;

  /** The v2 store has members 1 and 2, and the backend an outdated list of 1 and 9. */
  private final EtcdDirs dir =
      new EtcdDirs(1)
          .row("meta", Bytes.utf8("term"), Bytes.ofLong(1))
          .row("members", Bytes.utf8("1"), Bytes.utf8(at("old")))
          .row("members", Bytes.utf8("9"), Bytes.utf8(at("z")))
          .v2Store(1, List.of(at("a"), at("b")));

  private static String at(String url) {
    return "{\"peerURLs\":[\"" + url + "\"]}";
  }

  private static String learnerAt(String url) {
    return at(url).replace("}", ",\"isLearner\":true}");
  }

  private void applied(long term, long index) {
    dir.row("meta", Bytes.utf8("term"), Bytes.ofLong(term))
        .row("meta", Bytes.utf8("consistent_index"), Bytes.ofLong(index));
  }

  private void versions(String storage, String cluster) {
    dir.row("meta", Bytes.utf8("storageVersion"), Bytes.utf8(storage))
        .row("cluster", Bytes.utf8("clusterVersion"), Bytes.utf8(cluster));
  }

  private List<String> read() throws IOException {
    return read(dir.write(folder), false);
  }

  /** The members, followed by the obstacles. */
  private static List<String> read(Path root, boolean isLive) throws IOException {
    List<String> found = new ArrayList<>();
    try (EtcdMember etcd = EtcdMember.open(root, Optional.empty(), false, isLive)) {
      etcd.state()
          .members()
          .forEach(
              each -> found.add(each.id() + each.peerUrls().get(0) + (each.learner() ? "?" : "")));
      etcd.check(found::add);
    }
    return found;
  }

  @Test
  void eachVersionHasItsOwnSource() throws IOException {
    assertThat(read()).containsExactly("1a", "2b");
    versions("3.6.0", "3.5.0");
    assertThat(read()).containsExactly("1a", "2b");
    versions("3.6.0", "3.6.0");
    assertThat(read()).containsExactly("1old", "9z", MISMATCH);
  }

  @Test
  void aRestoreByEtcdctl34LeavesTheFormerClusterInTheBackend() throws IOException {
    versions("3.6.0", "3.6.0");
    applied(7, 1);
    dir.term(1);
    assertThat(read()).containsExactly("1a", "2b");
  }

  @Test
  void appliesTheChangesAfterTheSnapshot() throws IOException {
    dir.change(1, 2, UPDATE, 1, at("moved"))
        .change(1, 3, REMOVE, 2, "")
        .change(1, 4, ADD, 3, at("b"))
        .change(1, 5, ADD_LEARNER, 9, learnerAt("z"));
    applied(1, 5);
    assertThat(read()).containsExactly("1moved", "3b", "9z?");
    dir.change(1, 6, ADD, 9, "{\"isPromote\":true}");
    assertThat(read(dir.write(folder), true)).containsExactly("1moved", "3b", "9z");
  }

  @Test
  void skipsChangesThatEtcdRejectedOrALeaderReplaced() throws IOException {
    dir.change(1, 2, UPDATE, 1, at("b"))
        .change(1, 3, ADD, 3, at("a"))
        .change(1, 4, ADD_LEARNER, 4, learnerAt("beyond the limit"))
        .change(1, 5, REMOVE, 2, "")
        .change(1, 6, ADD, 2, at("again"))
        .change(1, 7, ADD, 5, at("uncommitted"))
        .entry(2, 7, true, Bytes.EMPTY);
    applied(2, 7);
    assertThat(read()).containsExactly("1a");
  }

  @Test
  void ignoresSnapshotsThatAreOrphanedOrDamaged() throws IOException {
    Path root = dir.v2Store(5, List.of(at("orphan")), "key").write(folder);
    assertThat(read(root, false)).containsExactly("1a", "2b");
    Path snapshot = root.resolve("member/snap/%016x-%016x.snap".formatted(1, 1));
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[1] ^= 1;
    Files.write(snapshot, bytes);
    assertThat(read(root, false)).endsWith(MISMATCH);
  }
}
