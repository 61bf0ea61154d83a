package io.quorate.server.api;

import static io.quorate.node.commands.ProtoBytes.string;

import io.quorate.base.Ancestry;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.Fingerprint;
import io.quorate.core.mvcc.HistoryProof;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.AncestryTable;
import io.quorate.core.statemachine.EndedLeases;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.MemberFacts;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.store.HistoryProver;
import io.quorate.proto.own.Backup;
import io.quorate.proto.own.BackupHandlerFactory;
import io.quorate.proto.own.GrantedTtlsRequest;
import io.quorate.proto.own.GrantedTtlsResponse;
import io.quorate.proto.own.ProofRequest;
import io.quorate.proto.own.ProofResponse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Quorate's own service for incremental backups: it proves which history the cluster has. */
record BackupService(
    MemberFacts facts,
    MemberState state,
    RaftRequests requests,
    ReadAccess reads,
    Authenticator authenticator,
    HistoryProver prover,
    CallQueue scans,
    Call call)
    implements Backup {
  /** More than a day of seconds. Earlier revisions of a longer history get no time. */
  private static final int TIME_MARKS_MAX = 100_000;

  /** The most leases of one request, which are read in one view. */
  private static final int LEASES_MAX = 10_000;

  /** The service of {@code node}, whose {@code scans} admits the reads of the whole store. */
  static GrpcService<Backup> of(Node node, Authenticator authenticator, CallQueue scans) {
    HistoryProver prover = new HistoryProver();
    return new GrpcService<Backup>(
            Backup.description,
            BackupHandlerFactory::partial,
            call ->
                new BackupService(
                    node,
                    node.state(),
                    node.requests(),
                    node.readAccess(),
                    authenticator,
                    prover,
                    scans,
                    call))
        .waitingIn("Proof");
  }

  @Override
  public CompletionStage<ProofResponse> proof(ProofRequest request) {
    Fingerprint expected = expected(request);
    Supplier<ProofResponse> read = () -> reads.read(view -> respond(request, expected, view));
    return scans.take(
        call,
        () -> requests.readIndex().thenApplyAsync(confirmed -> read.get(), reads.readerPool()));
  }

  @Override
  public CompletionStage<GrantedTtlsResponse> grantedTtls(GrantedTtlsRequest request) {
    if (request.getLeasesCount() > LEASES_MAX) {
      throw new EtcdException(
          EtcdError.Code.INVALID_ARGUMENT, "quorate: more than " + LEASES_MAX + " leases");
    }
    return requests
        .readIndex()
        .thenApplyAsync(_ -> reads.read(view -> ttls(request, view)), reads.readerPool());
  }

  private GrantedTtlsResponse ttls(GrantedTtlsRequest request, StoreView view) {
    authenticator.requester(call.context()).checkRoot(state.auth());
    GrantedTtlsResponse.Builder response = GrantedTtlsResponse.newBuilder();
    for (GrantedTtlsRequest.Lease lease : request.getLeasesList()) {
      response.addTtls(EndedLeases.ttlAt(view, lease.getId(), lease.getRevision()));
    }
    return response.setHeader(ResponseHeaderCodec.message(facts, view.revision())).build();
  }

  private static Fingerprint expected(ProofRequest request) {
    try {
      return request.getAfter() <= 0
          ? Fingerprint.EMPTY
          : Fingerprint.decode(Bytes.wrap(request.getExpected().toByteArray()));
    } catch (IllegalArgumentException e) {
      throw new EtcdException(EtcdError.Code.INVALID_ARGUMENT, "quorate: " + e.getMessage());
    }
  }

  private ProofResponse respond(ProofRequest request, Fingerprint expected, StoreView view) {
    // Read after the view was opened, so these users are at least as new as its keys.
    AuthState auth = state.auth();
    authenticator.requester(call.context()).checkRoot(auth);
    Ancestry ancestry = AncestryTable.read(view);
    ProofResponse.Builder response =
        ProofResponse.newBuilder()
            .setHeader(ResponseHeaderCodec.message(facts, view.revision()))
            .setAppliedIndex(state.summary().appliedIndex())
            .setAncestry(string(ancestry.encode()));
    if (request.getAfter() <= 0) {
      return response.setRevision(view.revision()).build();
    }
    if (ancestry.forks().stream()
        .anyMatch(fork ->
            fork.skips()
                && fork.inherited() < request.getAfter()
                && request.getAfter() < fork.firstRevision())) {
      // This store has never had that revision, whereas a compacted one would hide the loss.
      throw EtcdError.FUTURE_REV.exception();
    }
    HistoryProof proof = prover.prove(view, request.getAfter(), expected, request.getTo());
    List<TimeMark> times =
        new RevisionTimes(view).marks(request.getAfter(), proof.revision(), TIME_MARKS_MAX);
    return response
        .setRevision(proof.revision())
        .setStart(string(proof.start().encode()))
        .setEnd(string(proof.end().encode()))
        .setChanges(string(proof.changes().encode()))
        .setLargestRevisionBytes(proof.largestRevisionBytes())
        .setCompactRevision(view.compacted())
        .setTimes(string(TimeMark.encode(times)))
        .setIncarnation(state.summary().incarnation())
        .setAuth(string(AuthCodec.encode(auth)))
        .build();
  }
}
