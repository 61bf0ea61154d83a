package io.quorate.client;

import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberUpdateRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The members of the cluster, and membership changes. */
public final class Cluster {
  private final Transport channel;

  /**
   * A member. Source: {@code etcdserverpb.Member}.
   *
   * @param id the member id, unsigned
   * @param name empty before the member has started
   * @param peerUrls the URLs for other members
   * @param clientUrls the URLs for clients
   * @param isLearner whether it is a learner, which does not vote
   */
  public record Member(
      long id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
    /** The id in hexadecimal, as tools print it. */
    public String idText() {
      return Long.toHexString(id);
    }
  }

  Cluster(Transport channel) {
    this.channel = channel;
  }

  private static Member member(io.quorate.proto.etcd.Member member) {
    return new Member(
        member.getID(),
        member.getName(),
        List.copyOf(member.getPeerURLsList()),
        List.copyOf(member.getClientURLsList()),
        member.getIsLearner());
  }

  private static List<Member> members(List<io.quorate.proto.etcd.Member> members) {
    return members.stream().map(Cluster::member).toList();
  }

  /** Reads the ID of the cluster, unsigned, from any member; it changes with a restore. */
  public CompletionStage<Long> id() {
    return channel.call(
        RpcMethods.MEMBER_LIST,
        MemberListRequest.getDefaultInstance(),
        response -> response.getHeader().getClusterId());
  }

  /** Lists all members; linearizable. */
  public CompletionStage<List<Member>> members() {
    return channel.call(
        RpcMethods.MEMBER_LIST,
        MemberListRequest.newBuilder().setLinearizable(true).build(),
        response -> members(response.getMembersList()));
  }

  /** Adds a member. It must then be started with these peer URLs. */
  public CompletionStage<Member> add(List<String> peerUrls, boolean isLearner) {
    return channel.call(
        RpcMethods.MEMBER_ADD,
        MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).setIsLearner(isLearner).build(),
        response -> member(response.getMember()));
  }

  /** Promotes a learner to a voter; returns all members after the change. */
  public CompletionStage<List<Member>> promote(long id) {
    return channel.call(
        RpcMethods.MEMBER_PROMOTE,
        MemberPromoteRequest.newBuilder().setID(id).build(),
        response -> members(response.getMembersList()));
  }

  /** Changes the peer URLs of a member; returns all members after the change. */
  public CompletionStage<List<Member>> update(long id, List<String> peerUrls) {
    return channel.call(
        RpcMethods.MEMBER_UPDATE,
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls).build(),
        response -> members(response.getMembersList()));
  }

  /** Removes a member; returns all members after the change. */
  public CompletionStage<List<Member>> remove(long id) {
    return channel.call(
        RpcMethods.MEMBER_REMOVE,
        MemberRemoveRequest.newBuilder().setID(id).build(),
        response -> members(response.getMembersList()));
  }
}
