package io.quorate.client;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmRequest.AlarmAction;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.own.GrantedTtlsRequest;
import io.quorate.proto.own.GrantedTtlsResponse;
import io.quorate.proto.own.ProofRequest;
import io.quorate.proto.own.ProofResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow.Publisher;
import java.util.stream.Gatherers;

/**
 * Maintenance of the cluster and its members. Alarms belong to the cluster; all other methods
 * concern the one member that responds. To choose that member, open a client with only its endpoint
 * and {@link ClientBuilder#withoutMemberSync}. With auth enabled, most methods require the role
 * {@code root}.
 */
public final class Maintenance {
  private static final int LEASES_PER_REQUEST_MAX = 10_000;

  /** The most leases that are queried one by one at the same time. */
  private static final int QUERIES_MAX = 64;

  private final Transport channel;
  private final Leases leases;

  /**
   * The status of a member. Source: {@code etcdserverpb.StatusResponse}, without {@code
   * storageVersion}, {@code dbSizeQuota} and {@code downgradeInfo}.
   *
   * @param memberId the id of the member, unsigned
   * @param version the version of etcd whose API it serves, such as {@code 3.7.3}
   * @param isLearner whether it is a learner, which does not vote
   * @param raft its Raft state
   * @param db the size of its store
   * @param errors its errors, with etcd's texts, such as a missing leader or an alarm; empty if
   *     there are none
   * @param revision its latest revision
   */
  public record Status(
      long memberId,
      String version,
      boolean isLearner,
      Raft raft,
      Db db,
      List<String> errors,
      long revision) {
    /** Copies the list. */
    public Status {
      errors = List.copyOf(errors);
    }

    /** Whether the member knows a leader. */
    public boolean hasLeader() {
      return raft.leaderId() != 0;
    }

    /** Whether the member believes that it is the leader. */
    public boolean isLeader() {
      return hasLeader() && raft.leaderId() == memberId;
    }
  }

  /**
   * The Raft state of a member.
   *
   * @param leaderId the leader that it follows; unsigned, 0 for none
   * @param term its current term
   * @param index its commit index
   * @param appliedIndex its applied index
   */
  public record Raft(long leaderId, long term, long index, long appliedIndex) {}

  /**
   * The size of a member's store.
   *
   * @param sizeBytes the space on disk
   * @param inUseBytes the part that contains data
   */
  public record Db(long sizeBytes, long inUseBytes) {}

  /**
   * A hash of the keys of one member. Two members hold the same keys if all fields but {@code
   * revision} are equal. Source: {@code etcdserverpb.HashKVResponse}.
   *
   * @param hash 32 bits, unsigned
   * @param hashRevision the last revision that the hash covers
   * @param compactRevision the compacted revision of the member
   * @param revision the latest revision of the member
   */
  public record Hash(long hash, long hashRevision, long compactRevision, long revision) {}

  /**
   * The history of a cluster between two revisions, as {@code quorate utl backup} checks it. Not in
   * etcd. Source: {@code quoratepb.ProofResponse}.
   *
   * @param revision the revision at which the history ends
   * @param appliedIndex an index that the member had applied after the call began
   * @param compactRevision the revision of the last compaction; -1 for none
   * @param fingerprints the hashes of this history
   * @param largestRevisionBytes an estimate of the heap that the largest of these revisions takes
   * @param auth the current users and roles, with the hashes of passwords
   * @param times the times of these revisions, as far as they are known
   * @param incarnation the random ID of the cluster's bootstrap; 0 if it is unknown
   */
  public record Proof(
      long revision,
      long appliedIndex,
      long compactRevision,
      Fingerprints fingerprints,
      long largestRevisionBytes,
      Bytes auth,
      Bytes times,
      long incarnation) {
    /**
     * The hashes of a history.
     *
     * @param start of the keys where it begins
     * @param end of the keys where it ends
     * @param changes of the writes in between
     */
    public record Fingerprints(Bytes start, Bytes end, Bytes changes) {}

    /** Keeps the hashes of passwords out of logs. */
    @Override
    public String toString() {
      return "Proof[revision=" + revision + "]";
    }
  }

  /**
   * An active alarm.
   *
   * @param memberId the member that the alarm is about, unsigned
   */
  public record Alarm(long memberId, Type type) {
    /** The types of alarms. */
    public enum Type {
      /** The store has reached its quota: only operations that free space are allowed. */
      NOSPACE,
      /** The data of a member differs from that of the others. */
      CORRUPT,
      /** A type that this client does not know. */
      OTHER
    }
  }

  Maintenance(Transport channel, Leases leases) {
    this.leases = leases;
    this.channel = channel;
  }

  /**
   * Reads the status of a member. A ready member is preferred. If there is none, any connected
   * member responds, even a learner or one without a leader.
   */
  public CompletionStage<Status> status() {
    return channel.call(
        RpcMethods.STATUS, StatusRequest.getDefaultInstance(), Maintenance::toStatus);
  }

  private static Status toStatus(StatusResponse response) {
    return new Status(
        response.getHeader().getMemberId(),
        response.getVersion(),
        response.getIsLearner(),
        new Raft(
            response.getLeader(),
            response.getRaftTerm(),
            response.getRaftIndex(),
            response.getRaftAppliedIndex()),
        new Db(response.getDbSize(), response.getDbSizeInUse()),
        response.getErrorsList(),
        response.getHeader().getRevision());
  }

  /**
   * Computes the hash of a member's keys. The member needs no leader.
   *
   * @param revision the last revision to include; 0 for the latest one
   * @return fails with {@link ClientException.Compacted}, or with {@link ClientException.Refused}
   *     if the member has not reached the revision
   */
  public CompletionStage<Hash> hashKv(long revision) {
    return channel.call(
        RpcMethods.HASH_KV,
        HashKVRequest.newBuilder().setRevision(revision).build(),
        Maintenance::toHash);
  }

  private static Hash toHash(HashKVResponse response) {
    return new Hash(
        Integer.toUnsignedLong(response.getHash()),
        response.getHashRevision(),
        response.getCompactRevision(),
        response.getHeader().getRevision());
  }

  /**
   * Describes the history after a revision; linearizable. Not in etcd. The member may have to read
   * all keys, so raise {@link ClientBuilder#attemptTimeout} for a large store.
   *
   * @param after the revision at which the history begins; 0 for no fingerprints and no users
   * @param expected the fingerprint that the caller has for that revision
   * @param to the revision at which the history ends; 0 for the latest one
   * @return fails with {@link ClientException.Compacted}, or with {@link ClientException.Refused}
   *     if the cluster has not reached a revision, or does not know this method
   */
  public CompletionStage<Proof> proof(long after, Bytes expected, long to) {
    return channel.call(
        RpcMethods.PROOF,
        ProofRequest.newBuilder()
            .setAfter(after)
            .setExpected(ByteString.copyFrom(expected.unsafeArray()))
            .setTo(to)
            .build(),
        Maintenance::toProof);
  }

  /**
   * The restores, forced clusters and repairs in the past of the cluster, encoded as {@code quorate
   * utl backup} stores them; linearizable. Not in etcd. Empty for a member of 0.7.0 or earlier.
   */
  public CompletionStage<Bytes> ancestry() {
    return channel.call(
        RpcMethods.PROOF,
        ProofRequest.getDefaultInstance(),
        response -> Bytes.wrap(response.getAncestry().toByteArray()));
  }

  /**
   * The TTL in seconds that the lease of each pair had when the pair was written. It is 0 if the
   * member cannot tell; etcd and Quorate 0.7.0 know only the present TTL of a live lease. A member
   * remembers an ended lease until a compaction has passed it, or a million others have ended.
   */
  public CompletionStage<List<Long>> grantedTtls(List<KeyValue> pairs) {
    List<Long> ttls = new ArrayList<>();
    CompletionStage<?> done = CompletableFuture.completedStage(true);
    for (int at = 0; at < pairs.size(); at += LEASES_PER_REQUEST_MAX) {
      List<KeyValue> some =
          List.copyOf(pairs.subList(at, Math.min(at + LEASES_PER_REQUEST_MAX, pairs.size())));
      done = done.thenCompose(_ -> requestTtls(some)).thenAccept(ttls::addAll);
    }
    return done.thenApply(_ -> List.copyOf(ttls));
  }

  private CompletionStage<List<Long>> requestTtls(List<KeyValue> pairs) {
    GrantedTtlsRequest.Builder request = GrantedTtlsRequest.newBuilder();
    for (KeyValue pair : pairs) {
      request.addLeasesBuilder().setId(pair.lease()).setRevision(pair.modRevision());
    }
    return channel
        .call(RpcMethods.GRANTED_TTLS, request.build(), GrantedTtlsResponse::getTtlsList)
        .exceptionallyCompose(failure ->
            ClientException.unwrap(failure) instanceof ClientException.Refused refusal
                    && refusal.code() == EtcdError.Code.UNIMPLEMENTED
                ? presentTtls(pairs)
                : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<List<Long>> presentTtls(List<KeyValue> pairs) {
    Map<Long, Long> ttls = new ConcurrentHashMap<>();
    CompletionStage<?> done = CompletableFuture.completedStage(true);
    for (List<Long> ids :
        pairs.stream()
            .map(KeyValue::lease)
            .distinct()
            .gather(Gatherers.windowFixed(QUERIES_MAX))
            .toList()) {
      done =
          done.thenCompose(_ ->
              CompletableFuture.allOf(
                  ids.stream()
                      .map(id ->
                          leases
                              .timeToLive(id, false)
                              .thenAccept(lease ->
                                  ttls.put(id, lease.exists() ? lease.granted().toSeconds() : 0L))
                              .toCompletableFuture())
                      .toArray(CompletableFuture<?>[]::new)));
    }
    return done.thenApply(_ -> pairs.stream().map(pair -> ttls.get(pair.lease())).toList());
  }

  /** The time of the cluster, to the second. etcd fails with {@link ClientException.Refused}. */
  public CompletionStage<Instant> time() {
    return channel.call(
        RpcMethods.REVISION_AT,
        RevisionAtRequest.getDefaultInstance(),
        response -> Instant.ofEpochSecond(response.getNowUnixSeconds()));
  }

  /**
   * The last revision up to the end of the second {@code time}; 0 if it is compacted or unknown.
   * Linearizable. etcd fails with {@link ClientException.Refused}.
   */
  public CompletionStage<Long> revisionAt(Instant time) {
    return channel.call(
        RpcMethods.REVISION_AT,
        RevisionAtRequest.newBuilder().setUnixSeconds(time.getEpochSecond()).build(),
        RevisionAtResponse::getRevision);
  }

  private static Proof toProof(ProofResponse response) {
    return new Proof(
        response.getRevision(),
        response.getAppliedIndex(),
        response.getCompactRevision(),
        new Proof.Fingerprints(
            Bytes.wrap(response.getStart().toByteArray()),
            Bytes.wrap(response.getEnd().toByteArray()),
            Bytes.wrap(response.getChanges().toByteArray())),
        response.getLargestRevisionBytes(),
        Bytes.wrap(response.getAuth().toByteArray()),
        Bytes.wrap(response.getTimes().toByteArray()),
        response.getIncarnation());
  }

  /** Lists the active alarms; linearizable. */
  public CompletionStage<List<Alarm>> alarms() {
    return channel.call(
        RpcMethods.ALARM.with(Idempotency.IDEMPOTENT),
        AlarmRequest.newBuilder().setAction(AlarmAction.GET).build(),
        response -> response.getAlarmsList().stream().map(Maintenance::toAlarm).toList());
  }

  private static Alarm toAlarm(AlarmMember message) {
    Alarm.Type type =
        switch (message.getAlarm()) {
          case NOSPACE -> Alarm.Type.NOSPACE;
          case CORRUPT -> Alarm.Type.CORRUPT;
          case NONE, UNRECOGNIZED -> Alarm.Type.OTHER;
        };
    return new Alarm(message.getMemberID(), type);
  }

  /**
   * Disarms an alarm. It is never retried, since a second request could disarm an alarm that was
   * raised in between.
   *
   * @return whether the alarm was raised
   * @throws IllegalArgumentException if its type is {@link Alarm.Type#OTHER}
   */
  public CompletionStage<Boolean> disarm(Alarm alarm) {
    return channel.call(
        RpcMethods.ALARM,
        request(AlarmAction.DEACTIVATE, alarm),
        response -> response.getAlarmsCount() > 0);
  }

  /**
   * Raises an alarm, which stays until it is disarmed. Its member need not exist.
   *
   * @throws IllegalArgumentException if its type is {@link Alarm.Type#OTHER}
   */
  public CompletionStage<Alarm> raise(Alarm alarm) {
    return channel.call(
        RpcMethods.ALARM.with(Idempotency.IDEMPOTENT),
        request(AlarmAction.ACTIVATE, alarm),
        response -> alarm);
  }

  private static AlarmRequest request(AlarmAction action, Alarm alarm) {
    AlarmType type =
        switch (alarm.type()) {
          case NOSPACE -> AlarmType.NOSPACE;
          case CORRUPT -> AlarmType.CORRUPT;
          case OTHER ->
              throw new IllegalArgumentException(
                  "an alarm of type OTHER cannot be "
                      + (action == AlarmAction.ACTIVATE ? "raised" : "disarmed"));
        };
    return AlarmRequest.newBuilder()
        .setAction(action)
        .setMemberID(alarm.memberId())
        .setAlarm(type)
        .build();
  }

  /**
   * Defragments the store of a member, which returns unused space to the disk. The member may be
   * slow or unresponsive in the meantime, so the call is never retried on another one. If it takes
   * longer than {@link ClientBuilder#callTimeout}, it fails with {@link ClientException.Ambiguous},
   * and the member continues.
   */
  public CompletionStage<Void> defragment() {
    return channel.call(
        RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance(), response -> null);
  }

  /**
   * Transfers leadership to another voter. Only the leader can do it; other members refuse with
   * {@link io.quorate.base.EtcdError#NOT_LEADER}. It is never retried, since a second request could
   * undo another transfer.
   *
   * @return completes when the old leader has seen the new one
   */
  public CompletionStage<Void> moveLeader(long memberId) {
    return channel.call(
        RpcMethods.MOVE_LEADER,
        MoveLeaderRequest.newBuilder().setTargetID(memberId).build(),
        response -> null);
  }

  /**
   * Streams a snapshot of a member's store. The concatenated parts are the file that {@code etcdctl
   * snapshot save} writes. The client reads only as much as the subscriber requests, and the member
   * keeps the snapshot until then. Any connected member may serve it, as for {@link #status}. Each
   * subscriber gets its own snapshot.
   *
   * <p>The stream completes only after the last part, and only if the SHA-256 digest of the member
   * matches. If the member fails, or sends invalid data or nothing within {@link
   * ClientBuilder#callTimeout}, the stream fails with {@link ClientException.Unavailable}. Discard
   * the parts then; the next subscriber starts from the beginning.
   */
  public Publisher<Bytes> snapshot() {
    return subscriber -> new SnapshotSubscription(subscriber, channel, RpcMethods.SNAPSHOT).start();
  }

  /**
   * Like {@link #snapshot}, but a member of Quorate sends the file of its store as it is, even with
   * damaged rows. Quorate restores it faster, and etcd's programs cannot read it.
   */
  public Publisher<Bytes> nativeSnapshot() {
    return subscriber ->
        new SnapshotSubscription(subscriber, channel, RpcMethods.NATIVE_SNAPSHOT).start();
  }
}
