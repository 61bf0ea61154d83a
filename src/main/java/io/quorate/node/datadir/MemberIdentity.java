package io.quorate.node.datadir;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.MemberIds;
import io.quorate.net.urls.EtcdUrl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The ids and the name of a member. Both ids are derived as in etcd
 * (server/etcdserver/api/membership), so that the same flags give the same ids. They do not depend
 * on the name.
 *
 * @param clusterId the id of the cluster, unsigned
 * @param memberId the id of the member, unsigned, never 0
 * @param name the name, for display
 */
public record MemberIdentity(long clusterId, long memberId, String name) {

  /**
   * A member of the initial cluster.
   *
   * @param id its id, unsigned
   * @param name its name, for display
   * @param peerUrls its sorted peer URLs; at least one
   */
  public record InitialMember(long id, String name, List<String> peerUrls) {
    /** The order in etcd: by unsigned id. */
    static final Comparator<InitialMember> BY_ID =
        (left, right) -> Long.compareUnsigned(left.id, right.id);

    /** Copies the list. */
    public InitialMember {
      peerUrls = List.copyOf(peerUrls);
    }

    /** This member as a voter that has not published client URLs yet. */
    public ClusterMember toMember() {
      return new ClusterMember(id, name, peerUrls, List.of(), false);
    }
  }

  /**
   * The identity of the member {@code name} in the initial {@code cluster}, which has the peer URLs
   * by name.
   */
  public static MemberIdentity of(String name, Map<String, List<EtcdUrl>> cluster, String token) {
    List<Long> members = initialMembers(cluster, token).stream().map(InitialMember::id).toList();
    List<EtcdUrl> own = cluster.getOrDefault(name, List.of());
    long memberId = MemberIds.member(EtcdUrl.texts(own), token, OptionalLong.empty());
    return new MemberIdentity(MemberIds.cluster(members), memberId, name);
  }

  /** The members of {@code cluster}, sorted by unsigned id as in etcd. */
  public static List<InitialMember> initialMembers(
      Map<String, List<EtcdUrl>> cluster, String token) {
    List<InitialMember> initial = new ArrayList<>();
    cluster.forEach((name, urls) -> {
      List<String> texts = EtcdUrl.texts(urls);
      long id = MemberIds.member(texts, token, OptionalLong.empty());
      initial.add(new InitialMember(id, name, texts));
    });
    initial.sort(InitialMember.BY_ID);
    return List.copyOf(initial);
  }

  /** An id as etcd prints it: lower-case hexadecimal without leading zeros. */
  public static String hex(long id) {
    return Long.toHexString(id);
  }
}
