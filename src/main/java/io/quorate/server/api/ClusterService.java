package io.quorate.server.api;

import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.net.peer.PeerUrl;
import io.quorate.node.MemberFacts;
import io.quorate.node.Node;
import io.quorate.node.members.MemberChanges;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.ReadConfirmed;
import io.quorate.proto.etcd.Cluster;
import io.quorate.proto.etcd.ClusterHandlerFactory;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberAddResponse;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberPromoteResponse;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberRemoveResponse;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.MemberUpdateResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.HeapGuard;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The Cluster service: lists and changes the members of the cluster. */
record ClusterService(
    MemberFacts facts,
    MemberState state,
    RaftRequests requests,
    NodeCluster cluster,
    Authenticator authenticator,
    RequestContext context)
    implements Cluster {

  /** The service of {@code node}. */
  static GrpcService<Cluster> of(Node node, Authenticator authenticator) {
    return new GrpcService<>(
        Cluster.description,
        ClusterHandlerFactory::partial,
        call ->
            new ClusterService(
                node,
                node.state(),
                node.requests(),
                node.cluster(),
                authenticator,
                call.context()));
  }

  @Override
  public CompletionStage<MemberAddResponse> memberAdd(MemberAddRequest request) {
    List<String> urls = validUrls(request.getPeerURLsList());
    long id = cluster.changes().newId(urls);
    ClusterMember added = new ClusterMember(id, "", urls, List.of(), request.getIsLearner());
    return changes()
        .add(added)
        .thenApply(changed ->
            MemberAddResponse.newBuilder()
                .setHeader(header())
                .setMember(message(added))
                .addAllMembers(members(changed))
                .build());
  }

  @Override
  public CompletionStage<MemberRemoveResponse> memberRemove(MemberRemoveRequest request) {
    return changes()
        .remove(request.getID())
        .thenApply(changed ->
            MemberRemoveResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(members(changed))
                .build());
  }

  @Override
  public CompletionStage<MemberUpdateResponse> memberUpdate(MemberUpdateRequest request) {
    List<String> urls = validUrls(request.getPeerURLsList());
    return changes()
        .update(request.getID(), urls)
        .thenApply(changed ->
            MemberUpdateResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(members(changed))
                .build());
  }

  @Override
  public CompletionStage<MemberPromoteResponse> memberPromote(MemberPromoteRequest request) {
    return changes()
        .promote(request.getID())
        .thenApply(changed ->
            MemberPromoteResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(members(changed))
                .build());
  }

  @Override
  public CompletionStage<MemberListResponse> memberList(MemberListRequest request) {
    CompletionStage<ReadConfirmed> ready =
        request.getLinearizable()
            ? requests.readIndex()
            : CompletableFuture.completedFuture(ReadConfirmed.CONFIRMED);
    return ready.thenApply(confirmed ->
        MemberListResponse.newBuilder()
            .setHeader(header())
            .addAllMembers(state.members().stream().map(ClusterService::message).toList())
            .build());
  }

  private MemberChanges changes() {
    return cluster.changes().requestedBy(authenticator.requester(context));
  }

  /** The sorted peer URLs of a request. Refuses an empty list and malformed URLs. */
  private static List<String> validUrls(List<String> urls) {
    HeapGuard.checkPeerUrls(urls);
    List<String> valid = urls.stream().flatMap(url -> PeerUrl.validText(url).stream()).toList();
    if (urls.isEmpty() || valid.size() < urls.size()) {
      throw EtcdError.MEMBER_BAD_URLS.exception();
    }
    return valid.stream().sorted().toList();
  }

  private ResponseHeader header() {
    return ResponseHeaderCodec.message(facts, 0);
  }

  /** The members after a change. */
  private static List<Member> members(CommandResponse changed) {
    return ((CommandResponse.Members) changed)
        .members().stream().map(ClusterService::message).toList();
  }

  private static Member message(ClusterMember member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }
}
