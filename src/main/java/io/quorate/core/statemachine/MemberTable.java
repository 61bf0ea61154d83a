package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.Incarnation;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of the cluster, the ids of removed ones, and its {@link Incarnation}. The rules are
 * etcd's (server/etcdserver/api/membership). They depend on this table and the change alone, so
 * every member refuses the same changes. Used by one thread.
 */
final class MemberTable {
  /** The row of a removed member; that of a present one is longer. */
  private static final Bytes REMOVED = Bytes.wrap(new byte[] {0});

  private static final Bytes INCARNATION = Bytes.utf8("incarnation");

  private final KvStore store;
  private final SortedMap<Long, ClusterMember> members = new TreeMap<>(Long::compareUnsigned);
  private final SortedSet<Long> removed = new TreeSet<>(Long::compareUnsigned);

  /** A copy of {@link #removed}, which only grows and is asked for after each batch. */
  private List<Long> removedIds;

  private long incarnation = Incarnation.UNKNOWN;

  /** Reads the table from {@code disk}; changes go to {@code store}. */
  MemberTable(DiskView disk, KvStore store) {
    this.store = store;
    disk.scan(
        SystemTable.MEMBER,
        Bytes.EMPTY,
        (key, value) -> {
          long id = key.longAt(0);
          if (value.equals(REMOVED)) {
            removed.add(id);
          } else {
            members.put(id, ClusterMember.decode(id, value));
          }
          return true;
        });
    removedIds = List.copyOf(removed);
    disk.get(SystemTable.META, INCARNATION).ifPresent(value -> incarnation = value.longAt(0));
  }

  /** Replaces the incarnation of another cluster in {@code store}. */
  static void setIncarnation(KvStore store, long incarnation) {
    store.putTable(
        SystemTable.META,
        INCARNATION,
        incarnation == Incarnation.UNKNOWN ? null : Bytes.ofLong(incarnation));
  }

  /** The incarnation of the cluster. Once it is known, it never changes. */
  long incarnation() {
    if (incarnation != Incarnation.UNKNOWN) {
      return incarnation;
    }
    boolean started =
        !removed.isEmpty() || members.values().stream().anyMatch(m -> !m.clientUrls().isEmpty());
    return started ? Incarnation.UNNUMBERED : Incarnation.UNKNOWN;
  }

  /** Gives the cluster the incarnation {@code drawn}, unless it has one. */
  void beginIncarnation(long drawn) {
    if (incarnation() == Incarnation.UNKNOWN) {
      incarnation = drawn;
      store.putTable(SystemTable.META, INCARNATION, Bytes.ofLong(drawn));
    }
  }

  /** The members, by id. */
  List<ClusterMember> all() {
    return List.copyOf(members.values());
  }

  /** The ids of members that were removed. */
  List<Long> removed() {
    return removedIds;
  }

  /** Sets the name and client URLs that a member published; ignored if the member was removed. */
  void publish(ClusterMember member) {
    if (removed.contains(member.id())) {
      return;
    }
    ClusterMember known = members.get(member.id());
    put(known == null ? member : known.published(member.name(), member.clientUrls()));
  }

  /** Applies {@code change}, or refuses all of it. */
  void change(MemberChange change) {
    for (MemberChange.Step step : change.steps()) {
      check(step, change);
    }
    for (MemberChange.Step step : change.steps()) {
      perform(step);
    }
    removedIds = List.copyOf(removed);
  }

  private void check(MemberChange.Step step, MemberChange whole) {
    ClusterMember requested = step.member();
    // A forced start applies all entries of its log, which may remove the member itself.
    if (removed.contains(requested.id()) && step.kind() != MemberChange.Kind.KEEP_ONLY) {
      throw EtcdError.MEMBER_NOT_FOUND.exception();
    }
    switch (step.kind()) {
      case ADD -> {
        if (members.containsKey(requested.id())) {
          throw EtcdError.MEMBER_EXIST.exception();
        }
        checkAdded(requested, whole);
      }
      case UPDATE -> {
        known(requested.id());
        checkUrls(requested, whole);
      }
      case PROMOTE -> {
        if (!known(requested.id()).learner()) {
          throw EtcdError.MEMBER_NOT_LEARNER.exception();
        }
      }
      case REMOVE -> known(requested.id());
      case KEEP_ONLY -> {}
    }
  }

  private ClusterMember known(long id) {
    ClusterMember member = members.get(id);
    if (member == null) {
      throw EtcdError.MEMBER_NOT_FOUND.exception();
    }
    return member;
  }

  private void checkAdded(ClusterMember added, MemberChange whole) {
    checkUrls(added, whole);
    long learners =
        members.values().stream().filter(m -> m.learner() && !removes(whole, m.id())).count();
    if (added.learner() && learners >= whole.learnersMax()) {
      throw EtcdError.TOO_MANY_LEARNERS.exception();
    }
  }

  private void checkUrls(ClusterMember requested, MemberChange whole) {
    HashSet<String> taken = new HashSet<>();
    members
        .values()
        .forEach(member -> {
          if (member.id() != requested.id() && !removes(whole, member.id())) {
            taken.addAll(member.peerUrls());
          }
        });
    if (requested.peerUrls().stream().anyMatch(taken::contains)) {
      throw EtcdError.PEER_URL_EXIST.exception();
    }
  }

  private static boolean removes(MemberChange change, long id) {
    return change.steps().stream()
        .anyMatch(step -> step.kind() == MemberChange.Kind.REMOVE && step.member().id() == id);
  }

  private void perform(MemberChange.Step step) {
    ClusterMember requested = step.member();
    switch (step.kind()) {
      case ADD -> put(requested);
      case PROMOTE -> put(known(requested.id()).promoted());
      case UPDATE -> put(known(requested.id()).withPeerUrls(requested.peerUrls()));
      case REMOVE -> remove(requested.id());
      case KEEP_ONLY -> {
        removed.remove(requested.id());
        put(members.getOrDefault(requested.id(), requested).promoted());
        List<Long> others = new ArrayList<>(members.keySet());
        others.remove(requested.id());
        others.forEach(this::remove);
      }
    }
  }

  private void remove(long id) {
    members.remove(id);
    removed.add(id);
    store.putTable(SystemTable.MEMBER, Bytes.ofLong(id), REMOVED);
  }

  private void put(ClusterMember member) {
    members.put(member.id(), member);
    store.putTable(SystemTable.MEMBER, Bytes.ofLong(member.id()), member.encode());
  }
}
