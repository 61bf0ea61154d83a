package io.quorate.node.takeover;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.node.takeover.PeerStatus.Absent;
import io.quorate.node.takeover.PeerStatus.Pending;
import io.quorate.node.takeover.PeerStatus.Running;
import io.quorate.node.takeover.PeerStatus.Store;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules of a takeover, which is a two-phase commit. The member with the most up-to-date log
 * converts its data, the others copy the result and compare it with their own data, and each
 * commits once all have it.
 *
 * <p>A member only ever commits a store whose log was at least as up-to-date as its own, and then
 * never runs etcd again. That is a vote in a Raft election: a store that a majority has committed
 * contains every entry that etcd has acknowledged, and etcd is left without a quorum.
 */
sealed interface NextStep {
  record Wait(String reason) implements NextStep {}

  record Refuse(String reason) implements NextStep {}

  /** Convert the own data, for a cluster that continues after {@code term}. */
  record Convert(long term) implements NextStep {}

  record Copy(long from, Store store) implements NextStep {}

  record Commit() implements NextStep {}

  /** Decides from the status of this member and of all {@code others}, by their IDs. */
  static NextStep of(Pending self, Map<Long, PeerStatus> others) {
    List<Pending> all = new ArrayList<>(List.of(self));
    List<String> missing = new ArrayList<>();
    for (ClusterMember member : self.etcd().members()) {
      PeerStatus status = others.get(member.id());
      String name = name(member);
      switch (status) {
        case Running running -> {
          if (self.prepared()
              .filter(store -> store.incarnation() == running.incarnation())
              .isPresent()) {
            return new Commit();
          }
          missing.add(name + " runs Quorate with an empty directory or with other data");
        }
        case Absent absent ->
            missing.add(name + " is down or still runs etcd (" + absent.reason() + ")");
        case Pending pending -> {
          if (!pending.etcd().members().equals(self.etcd().members())) {
            return new Refuse(hasOtherMembers(member));
          }
          if (pending.etcd().contradicts(self.etcd())
              || pending.etcd().isUnused() != self.etcd().isUnused()) {
            return new Refuse(name + " has another history: " + EtcdState.REMEDY);
          }
          all.add(pending);
        }
        // This member has no status among the others.
        case null -> {}
      }
    }
    return missing.isEmpty() ? withAll(self, all) : new Wait(String.join("; ", missing));
  }

  static String name(ClusterMember member) {
    return "member "
        + MemberIdentity.hex(member.id())
        + " at "
        + String.join(",", member.peerUrls());
  }

  static String hasOtherMembers(ClusterMember member) {
    return name(member) + " has another member list: run etcd until all members have caught up";
  }

  private static NextStep withAll(Pending self, List<Pending> all) {
    Pending source =
        Collections.max(
            all,
            Comparator.comparing((Pending each) -> each.etcd().last())
                .thenComparingLong(each -> each.etcd().memberId()));
    long from = source.etcd().memberId();
    Optional<Store> store =
        source.prepared().filter(each -> each.last().equals(source.etcd().last()));
    if (store.isEmpty()) {
      return source.equals(self)
          ? new Convert(all.stream().mapToLong(each -> each.etcd().term()).max().orElseThrow())
          : new Wait(
              "member "
                  + MemberIdentity.hex(from)
                  + " is converting its data, or cannot reach a member");
    }
    if (!self.prepared().equals(store)) {
      return new Copy(from, store.get());
    }
    return all.stream().allMatch(each -> each.prepared().equals(store))
        ? new Commit()
        : new Wait("other members are copying and comparing the converted store");
  }
}
