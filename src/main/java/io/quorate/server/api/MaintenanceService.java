package io.quorate.server.api;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.node.Node;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.DefragmentResponse;
import io.quorate.proto.etcd.DowngradeInfo;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeResponse;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.HashResponse;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.MoveLeaderResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.StatusResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The Maintenance service: alarms, status, defragmentation, hashes, snapshots, leadership transfer
 * and downgrades.
 */
public final class MaintenanceService {
  /** The full name of the service. */
  public static final String NAME = "etcdserverpb.Maintenance";

  private final Node node;
  private final StateQuota alarmQuota;
  private final Authenticator authenticator;
  private final String version;
  private final Downgrade downgrade;

  /**
   * The service of {@code node}.
   *
   * @param version the version of etcd's API
   */
  MaintenanceService(Node node, Authenticator authenticator, String version) {
    this.node = node;
    this.alarmQuota = HeapGuard.alarms(node.state(), node.requests());
    this.authenticator = authenticator;
    this.version = version;
    this.downgrade =
        new Downgrade(
            node.requests(),
            node.cluster().rootRequests(),
            () -> node.state().summary().versions());
  }

  /** Adds the methods of the service. */
  public void addTo(MethodTable.Builder table) {
    table
        .unary(NAME, "Alarm", this::alarm)
        .unary(NAME, "Status", (context, array, offset, length, reply) -> reply.ok(status()))
        .waitingUnary(
            NAME,
            "Defragment",
            (context, array, offset, length, reply) ->
                AsyncReply.send(
                    node.maintenance().defragment(),
                    reply,
                    done -> FramedMessage.of(DefragmentResponse.getDefaultInstance())))
        .waitingUnary(NAME, "Hash", (context, array, offset, length, reply) -> hash(reply))
        .waitingUnary(NAME, "HashKV", this::hashKv)
        .unary(NAME, "MoveLeader", this::moveLeader)
        .unary(NAME, "Downgrade", this::downgrade)
        .serverStream(
            NAME,
            "Snapshot",
            (context, out) ->
                new SnapshotHandler(
                    node.maintenance()::openSnapshot,
                    BulkWorkThrottle.ofDiskReads(node.threads().system()),
                    node.readAccess()
                        .subjectTo(
                            () -> authenticator.requester(context).checkRoot(node.state().auth())),
                    storageVersion(),
                    out));
  }

  /** Quorate's storage follows the cluster version at once. */
  private String storageVersion() {
    return node.state().summary().versions().current().withPatch();
  }

  private ResponseHeader header() {
    return ResponseHeaderCodec.message(node, node.revision());
  }

  private FramedMessage status() {
    RaftStatus raft = node.state().status();
    long applied = node.state().summary().appliedIndex();
    long inUse = node.state().summary().countedBytes();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(header())
            .setVersion(version)
            .setStorageVersion(storageVersion())
            .setLeader(raft.leader())
            // An entry may be applied before Raft has published that it is committed.
            .setRaftIndex(Math.max(raft.commit(), applied))
            .setRaftAppliedIndex(applied)
            .setRaftTerm(raft.term())
            .setDbSize(Math.max(node.maintenance().fileBytes(), inUse))
            .setDbSizeInUse(inUse)
            .setIsLearner(node.state().isLearner())
            .setDbSizeQuota(node.quotaBytes())
            .setDowngradeInfo(downgradeInfo());
    if (!node.hasLeader()) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    for (Alarm alarm : node.state().summary().alarms()) {
      response.addErrors(text(alarm));
    }
    return FramedMessage.of(response.build());
  }

  private DowngradeInfo downgradeInfo() {
    return node.state()
        .summary()
        .versions()
        .downgradeTarget()
        .map(
            target ->
                DowngradeInfo.newBuilder()
                    .setEnabled(true)
                    .setTargetVersion(target.withPatch())
                    .build())
        .orElse(DowngradeInfo.getDefaultInstance());
  }

  private void downgrade(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    DowngradeRequest request = DowngradeRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    AsyncReply.send(
        switch (request.getAction()) {
          case VALIDATE -> downgrade.validate(request.getVersion());
          case ENABLE -> downgrade.enable(authenticator.requester(context), request.getVersion());
          case CANCEL -> downgrade.cancel(authenticator.requester(context));
          case UNRECOGNIZED ->
              throw new EtcdException(EtcdError.Code.UNKNOWN, "etcdserver: unknown method");
        },
        reply,
        cluster ->
            FramedMessage.of(
                DowngradeResponse.newBuilder()
                    .setHeader(header())
                    .setVersion(cluster.toString())
                    .build()));
  }

  /** An alarm in protobuf's text format, which omits zero values. */
  private static String text(Alarm alarm) {
    String member =
        alarm.member() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.member()) + " ";
    return member + "alarm:" + alarm.type();
  }

  private void moveLeader(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    long target = MoveLeaderRequest.parseFrom(ByteBuffer.wrap(array, offset, length)).getTargetID();
    AsyncReply.send(
        node.cluster().moveLeader(target),
        reply,
        // etcd answers this method without a header.
        leader -> FramedMessage.of(MoveLeaderResponse.getDefaultInstance()));
  }

  private void alarm(RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    AlarmRequest request = AlarmRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    Alarm.Type type =
        switch (request.getAlarm()) {
          case NONE -> Alarm.Type.NONE;
          case NOSPACE -> Alarm.Type.NOSPACE;
          case CORRUPT -> Alarm.Type.CORRUPT;
          case UNRECOGNIZED ->
              throw new EtcdException(
                  EtcdError.Code.INVALID_ARGUMENT,
                  "etcdserver: unknown alarm " + request.getAlarmValue());
        };
    CompletionStage<List<Alarm>> alarms =
        switch (request.getAction()) {
          case GET, UNRECOGNIZED ->
              node.requests().readIndex().thenApply(confirmed -> raised(type));
          case ACTIVATE, DEACTIVATE -> {
            boolean raise = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE;
            Alarm alarm = new Alarm(request.getMemberID(), type);
            boolean adds = raise && !node.state().summary().alarms().contains(alarm);
            Requester requester = authenticator.requester(context);
            StateMachineCommand command = StateMachineCommand.ChangeAlarm.of(raise, alarm);
            yield alarmQuota
                .withRoomFor(
                    adds ? 1 : 0, () -> node.cluster().rootRequests().propose(requester, command))
                .thenApply(response -> ((CommandResponse.Alarms) response).alarms());
          }
        };
    AsyncReply.send(alarms, reply, this::message);
  }

  private List<Alarm> raised(Alarm.Type type) {
    return node.state().summary().alarms().stream()
        .filter(alarm -> type == Alarm.Type.NONE || alarm.type() == type)
        .toList();
  }

  private FramedMessage message(List<Alarm> alarms) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(header());
    for (Alarm alarm : alarms) {
      response.addAlarms(
          AlarmMember.newBuilder()
              .setMemberID(alarm.member())
              .setAlarm(AlarmType.forNumber(alarm.type().code())));
    }
    return FramedMessage.of(response.build());
  }

  private void hash(UnaryReply reply) {
    AsyncReply.send(
        node.maintenance().hash(),
        reply,
        hash ->
            FramedMessage.of(
                HashResponse.newBuilder().setHeader(header()).setHash(hash.hash()).build()));
  }

  private void hashKv(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws InvalidProtocolBufferException {
    HashKVRequest request = HashKVRequest.parseFrom(ByteBuffer.wrap(array, offset, length));
    AsyncReply.send(node.maintenance().hashOfRevision(request.getRevision()), reply, this::message);
  }

  private FramedMessage message(KeyValueHash hash) {
    return FramedMessage.of(
        HashKVResponse.newBuilder()
            .setHeader(header())
            .setHash(hash.hash())
            .setCompactRevision(hash.compactRevision())
            .setHashRevision(hash.revision())
            .build());
  }
}
