package io.quorate.node.etcdformat;

import io.quorate.base.Bytes;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.proto.files.WalMemberChange;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * The members of an etcd cluster, from the same source as in the version that wrote the directory.
 *
 * <p>Up to 3.5, that is the v2 store in the last {@link RaftSnapshot}, with the later membership
 * changes. Those versions never read the list in the backend, and most leave it outdated after a
 * restore, an update or a promotion. Since 3.6, the backend is the source.
 */
final class EtcdMembership {
  private static final int REMOVE = 1;
  private static final int UPDATE = 2;

  private final SortedMap<Long, ClusterMember> members =
      new TreeMap<>(Comparator.comparing(MemberIdentity::hex));
  private final Set<Long> removed = new HashSet<>();
  private boolean isConsistent = true;

  private EtcdMembership() {}

  /**
   * Reads the members.
   *
   * @param usesV2 whether the v2 store is the source
   */
  static EtcdMembership read(BoltFile store, Optional<RaftSnapshot> snapshot, boolean usesV2)
      throws IOException {
    Map<String, Bytes> meta = BackendImport.readAll(store, "meta");
    EtcdMembership found = inBackend(store);
    if (snapshot.isEmpty()) {
      found.isConsistent = meta.containsKey("storageVersion");
    } else {
      EtcdMembership inV2 = usesV2 ? inV2Store(snapshot.get(), found) : new EtcdMembership();
      found = inV2.members.isEmpty() ? found : inV2;
      found.isConsistent = found.agreesWithRaft(snapshot.get());
    }
    found.takeRolesFrom(EtcdJson.parse(meta.getOrDefault("confState", Bytes.EMPTY).utf8()));
    return found;
  }

  private static EtcdMembership inBackend(BoltFile store) throws IOException {
    EtcdMembership found = new EtcdMembership();
    for (Map.Entry<String, Bytes> row : BackendImport.readAll(store, "members").entrySet()) {
      found.put(id(row.getKey()), EtcdJson.parse(row.getValue().utf8()));
    }
    BackendImport.readAll(store, "members_removed").keySet().forEach(found::markRemoved);
    return found;
  }

  private static EtcdMembership inV2Store(RaftSnapshot snapshot, EtcdMembership backend)
      throws IOException {
    EtcdMembership found = new EtcdMembership();
    for (Map.Entry<String, JsonNode> dir : snapshot.v2Directory("0", "members").properties()) {
      String attributes = dir.getValue().at("/Children/raftAttributes/Value").asString("");
      found.put(id(dir.getKey()), EtcdJson.parse(attributes));
    }
    snapshot.v2Directory("0", "removed_members").propertyNames().forEach(found::markRemoved);
    for (WalMemberChange change : snapshot.suffix().memberChanges()) {
      found.apply(change, backend);
    }
    return found;
  }

  /** Applies {@code change} unless etcd rejected it, which the WAL does not record. */
  private void apply(WalMemberChange change, EtcdMembership backend) throws IOException {
    long id = change.getId();
    ClusterMember present = members.get(id);
    if (change.getType() == REMOVE) {
      if (members.remove(id) != null) {
        removed.add(id);
      }
      return;
    }
    JsonNode context = EtcdJson.parse(change.getContext().toStringUtf8());
    List<String> urls = EtcdJson.peerUrls(context);
    boolean areUrlsFree =
        members.values().stream()
            .allMatch(other -> other.id() == id || Collections.disjoint(other.peerUrls(), urls));
    if (context.path("isPromote").asBoolean(false)) {
      setLearner(id, false);
    } else if (change.getType() == UPDATE) {
      if (present != null && areUrlsFree) {
        put(id, urls, present.learner());
      }
    } else if (!knows(id) && areUrlsFree) {
      // The limit on learners is a setting, so only the backend shows whether it was exceeded.
      if (!context.path("isLearner").asBoolean(false) || backend.knows(id)) {
        put(id, context);
      }
    }
  }

  /** Whether the members can be those of the Raft configuration, whichever changes succeeded. */
  private boolean agreesWithRaft(RaftSnapshot snapshot) {
    Set<Long> certain = new HashSet<>(snapshot.nodes());
    Set<Long> possible = new HashSet<>(snapshot.nodes());
    for (WalMemberChange change : snapshot.suffix().memberChanges()) {
      if (change.getType() == REMOVE) {
        certain.remove(change.getId());
      } else if (change.getType() != UPDATE) {
        possible.add(change.getId());
      }
    }
    return members.keySet().containsAll(certain) && possible.containsAll(members.keySet());
  }

  /**
   * Early releases of 3.5 list a promoted learner as a learner, and an updated one as a voter.
   * After a restore, {@code confState} is outdated, but its learners are no longer members.
   */
  private void takeRolesFrom(JsonNode confState) {
    confState.path("learners").forEach(id -> setLearner(EtcdJson.id(id), true));
    confState.path("voters").forEach(id -> setLearner(EtcdJson.id(id), false));
  }

  private void setLearner(long id, boolean isLearner) {
    ClusterMember member = members.get(id);
    if (member != null) {
      put(id, member.peerUrls(), isLearner);
    }
  }

  private void put(long id, JsonNode member) {
    put(id, EtcdJson.peerUrls(member), member.path("isLearner").asBoolean(false));
  }

  private void put(long id, List<String> peerUrls, boolean isLearner) {
    members.put(id, new ClusterMember(id, "", peerUrls, List.of(), isLearner));
  }

  private void markRemoved(String hex) {
    removed.add(id(hex));
  }

  private static long id(String hex) {
    return Long.parseUnsignedLong(hex, 16);
  }

  /** All members, without names and client URLs. */
  List<ClusterMember> members() {
    return List.copyOf(members.values());
  }

  /** Whether {@code id} is or was a member. */
  boolean knows(long id) {
    return members.containsKey(id) || removed.contains(id);
  }

  /** False if the members contradict the Raft configuration, or their source is lost. */
  boolean isConsistent() {
    return isConsistent;
  }
}
