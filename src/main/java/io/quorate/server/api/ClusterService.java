package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.net.peer.PeerUrl;
import io.quorate.node.MemberFacts;
import io.quorate.node.members.MemberChanges;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.ReadConfirmed;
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
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The Cluster service: lists and changes the members of the cluster. */
public final class ClusterService {
  /** The full name of the service. */
  public static final String NAME = "etcdserverpb.Cluster";

  private final MemberFacts facts;
  private final MemberState state;
  private final MemberChanges changes;
  private final RaftRequests requests;
  private final Authenticator authenticator;

  /** The service of {@code node}. */
  ClusterService(
      MemberFacts facts,
      MemberState state,
      MemberChanges changes,
      RaftRequests requests,
      Authenticator authenticator) {
    this.facts = facts;
    this.state = state;
    this.changes = changes;
    this.requests = requests;
    this.authenticator = authenticator;
  }

  /** Adds the methods of the service. */
  public void addTo(MethodTable.Builder table) {
    table.unary(NAME, "MemberList", this::list);
    table.unary(NAME, "MemberAdd", this::add);
    table.unary(NAME, "MemberRemove", this::remove);
    table.unary(NAME, "MemberUpdate", this::update);
    table.unary(NAME, "MemberPromote", this::promote);
  }

  private void add(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    MemberAddRequest request = MemberAddRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    List<String> urls = validUrls(request.getPeerURLsList());
    long id = changes.newId(urls);
    var added =
        new io.quorate.core.statemachine.ClusterMember(
            id, "", urls, List.of(), request.getIsLearner());
    send(
        changesOf(context).add(added),
        reply,
        (header, members) ->
            MemberAddResponse.newBuilder()
                .setHeader(header)
                .setMember(message(added))
                .addAllMembers(members));
  }

  private void remove(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    long id = MemberRemoveRequest.parseFrom(ByteBuffer.wrap(array, offset, length)).getID();
    send(
        changesOf(context).remove(id),
        reply,
        (header, members) ->
            MemberRemoveResponse.newBuilder().setHeader(header).addAllMembers(members));
  }

  private void update(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    MemberUpdateRequest request =
        MemberUpdateRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    List<String> urls = validUrls(request.getPeerURLsList());
    send(
        changesOf(context).update(request.getID(), urls),
        reply,
        (header, members) ->
            MemberUpdateResponse.newBuilder().setHeader(header).addAllMembers(members));
  }

  private void promote(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    long id = MemberPromoteRequest.parseFrom(ByteBuffer.wrap(array, offset, length)).getID();
    send(
        changesOf(context).promote(id),
        reply,
        (header, members) ->
            MemberPromoteResponse.newBuilder().setHeader(header).addAllMembers(members));
  }

  private void list(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    MemberListRequest request = MemberListRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    CompletionStage<ReadConfirmed> ready =
        request.getLinearizable()
            ? requests.readIndex()
            : CompletableFuture.completedFuture(ReadConfirmed.CONFIRMED);
    AsyncReply.send(ready, reply, confirmed -> members());
  }

  private MemberChanges changesOf(RequestContext context) {
    return changes.requestedBy(authenticator.requester(context));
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

  private FramedMessage members() {
    MemberListResponse.Builder response =
        MemberListResponse.newBuilder().setHeader(ResponseHeaderCodec.message(facts, 0));
    state.members().forEach(member -> response.addMembers(message(member)));
    return FramedMessage.of(response.build());
  }

  /** Responds to a membership change with what {@code response} builds from the new members. */
  private void send(
      CompletionStage<CommandResponse> change,
      UnaryReply reply,
      BiFunction<ResponseHeader, List<Member>, Message.Builder> response) {
    AsyncReply.send(
        change,
        reply,
        changed -> {
          List<Member> members =
              ((CommandResponse.Members) changed)
                  .members().stream().map(ClusterService::message).toList();
          return FramedMessage.of(
              response.apply(ResponseHeaderCodec.message(facts, 0), members).build());
        });
  }

  private static Member message(io.quorate.core.statemachine.ClusterMember member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }
}
