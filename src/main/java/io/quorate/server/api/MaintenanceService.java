package io.quorate.server.api;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.MemberFacts;
import io.quorate.node.Node;
import io.quorate.node.NodeMetrics;
import io.quorate.node.Readiness;
import io.quorate.node.StoreMaintenance;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DefragmentResponse;
import io.quorate.proto.etcd.DowngradeInfo;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeResponse;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.HashRequest;
import io.quorate.proto.etcd.HashResponse;
import io.quorate.proto.etcd.Maintenance;
import io.quorate.proto.etcd.MaintenanceHandlerFactory;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.MoveLeaderResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.common.HeapGuard;
import io.quorate.server.api.common.ResponseHeaderCodec;
import io.quorate.server.api.common.StateQuota;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The Maintenance service: alarms, status, defragmentation, hashes, snapshots, leadership transfer
 * and downgrades.
 */
record MaintenanceService(
    MemberFacts facts,
    MemberState state,
    RaftRequests requests,
    NodeCluster cluster,
    StoreMaintenance maintenance,
    Readiness readiness,
    NodeMetrics metrics,
    Supplier<BulkWorkThrottle> snapshotThrottle,
    long quotaBytes,
    Authenticator authenticator,
    String version,
    StateQuota alarmQuota,
    Downgrade downgrade,
    CallQueue scans,
    Call call)
    implements Maintenance {

  /**
   * The service of {@code node}.
   *
   * @param version the version of etcd's API
   * @param scans admits the reads of the whole store
   */
  static GrpcService<Maintenance> of(
      Node node, Authenticator authenticator, String version, CallQueue scans) {
    StateQuota alarmQuota = HeapGuard.alarms(node.state(), node.requests());
    Downgrade downgrade = new Downgrade(node.requests(), () -> node.state().summary().versions());
    return new GrpcService<Maintenance>(
            Maintenance.description,
            MaintenanceHandlerFactory::partial,
            call ->
                new MaintenanceService(
                    node,
                    node.state(),
                    node.requests(),
                    node.cluster(),
                    node.maintenance(),
                    node.readiness(),
                    node.metrics(),
                    () ->
                        wantsEtcdFormat(call)
                            ? BulkWorkThrottle.ofProcessor(node::requestCount, node.threads())
                            : BulkWorkThrottle.ofDiskReads(node::requestCount, node.threads()),
                    node.quotaBytes(),
                    authenticator,
                    version,
                    alarmQuota,
                    downgrade,
                    scans,
                    call))
        .waitingIn("Defragment", "Hash", "HashKV");
  }

  @Override
  public CompletionStage<DefragmentResponse> defragment(DefragmentRequest request) {
    return maintenance.defragment().thenApply(done -> DefragmentResponse.getDefaultInstance());
  }

  @Override
  public Source<SnapshotResponse, NotUsed> snapshot(SnapshotRequest request) {
    HeapClaim ahead = call.context().holder().claim(HeapUse.CONNECTIONS);
    call.onDone(ahead::close);
    ahead.reserve(SnapshotParts.HEAP_BYTES);
    return SnapshotParts.source(
        maintenance::openSnapshot,
        maintenance.readerBudget(),
        snapshotThrottle.get(),
        () -> authenticator.requester(call.context()).checkRoot(state.auth()),
        metrics::snapshotSent,
        new SnapshotParts.Format(
            wantsEtcdFormat(call), storageVersion(), facts.clusterId(), ahead::reserve),
        SnapshotParts.STALL_MAX);
  }

  private static boolean wantsEtcdFormat(Call call) {
    return !"native".equals(call.context().metadata("quorate-snapshot-format"));
  }

  /** Quorate's storage follows the cluster version at once. */
  private String storageVersion() {
    return state.summary().versions().current().withPatch();
  }

  private ResponseHeader header() {
    return ResponseHeaderCodec.message(facts, facts.revision());
  }

  @Override
  public CompletionStage<StatusResponse> status(StatusRequest request) {
    RaftStatus raft = state.status();
    long applied = state.summary().appliedIndex();
    long inUse = state.summary().countedBytes();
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
            .setDbSize(Math.max(maintenance.fileBytes(), inUse))
            .setDbSizeInUse(inUse)
            .setIsLearner(state.isLearner())
            .setDbSizeQuota(quotaBytes)
            .setDowngradeInfo(downgradeInfo());
    if (!facts.hasLeader()) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    if (readiness.lacksSpace()) {
      response.addErrors(DiskFullException.REASON);
    }
    for (Alarm alarm : state.summary().alarms()) {
      response.addErrors(text(alarm));
    }
    return CompletableFuture.completedFuture(response.build());
  }

  private DowngradeInfo downgradeInfo() {
    return state
        .summary()
        .versions()
        .downgradeTarget()
        .map(target ->
            DowngradeInfo.newBuilder()
                .setEnabled(true)
                .setTargetVersion(target.withPatch())
                .build())
        .orElse(DowngradeInfo.getDefaultInstance());
  }

  @Override
  public CompletionStage<DowngradeResponse> downgrade(DowngradeRequest request) {
    var clusterVersion =
        switch (request.getAction()) {
          case VALIDATE -> downgrade.validate(request.getVersion());
          case ENABLE ->
              downgrade.enable(authenticator.requester(call.context()), request.getVersion());
          case CANCEL -> downgrade.cancel(authenticator.requester(call.context()));
          case UNRECOGNIZED ->
              throw new EtcdException(EtcdError.Code.UNKNOWN, "etcdserver: unknown method");
        };
    return clusterVersion.thenApply(cluster ->
        DowngradeResponse.newBuilder().setHeader(header()).setVersion(cluster.toString()).build());
  }

  /** An alarm in protobuf's text format, which omits zero values. */
  private static String text(Alarm alarm) {
    String member =
        alarm.member() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.member()) + " ";
    return member + "alarm:" + alarm.type();
  }

  /** etcd responds without a header. */
  @Override
  public CompletionStage<MoveLeaderResponse> moveLeader(MoveLeaderRequest request) {
    return cluster
        .moveLeader(request.getTargetID())
        .thenApply(leader -> MoveLeaderResponse.getDefaultInstance());
  }

  @Override
  public CompletionStage<AlarmResponse> alarm(AlarmRequest request) {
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
          case GET, UNRECOGNIZED -> requests.readIndex().thenApply(confirmed -> raised(type));
          case ACTIVATE, DEACTIVATE -> {
            boolean raise = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE;
            Alarm alarm = new Alarm(request.getMemberID(), type);
            boolean adds = raise && !state.summary().alarms().contains(alarm);
            Requester requester = authenticator.requester(call.context());
            StateMachineCommand command = StateMachineCommand.ChangeAlarm.of(raise, alarm);
            yield alarmQuota
                .withRoomFor(adds ? 1 : 0, () -> requests.proposeRequested(requester, command))
                .thenApply(response -> ((CommandResponse.Alarms) response).alarms());
          }
        };
    return alarms.thenApply(this::message);
  }

  private List<Alarm> raised(Alarm.Type type) {
    return state.summary().alarms().stream()
        .filter(alarm -> type == Alarm.Type.NONE || alarm.type() == type)
        .toList();
  }

  private AlarmResponse message(List<Alarm> alarms) {
    AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(header());
    for (Alarm alarm : alarms) {
      response.addAlarms(
          AlarmMember.newBuilder()
              .setMemberID(alarm.member())
              .setAlarm(AlarmType.forNumber(alarm.type().code())));
    }
    return response.build();
  }

  @Override
  public CompletionStage<HashResponse> hash(HashRequest request) {
    return scans
        .take(call, maintenance::hash)
        .thenApply(
            hash -> HashResponse.newBuilder().setHeader(header()).setHash(hash.hash()).build());
  }

  @Override
  public CompletionStage<HashKVResponse> hashKV(HashKVRequest request) {
    return scans
        .take(call, () -> maintenance.hashOfRevision(request.getRevision()))
        .thenApply(hash ->
            HashKVResponse.newBuilder()
                .setHeader(header())
                .setHash(hash.hash())
                .setCompactRevision(hash.compactRevision())
                .setHashRevision(hash.revision())
                .build());
  }
}
