package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageLite;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.StreamMethod;
import io.quorate.net.grpc.UnaryHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.net.grpc.pekko.TestCalls;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.lease.LeasePort;
import io.quorate.node.lease.LeaseTimeToLive;
import io.quorate.node.request.LeaseRevocations;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.server.api.common.Authenticator;
import io.quorate.server.api.common.CallQueue;
import io.quorate.server.api.common.HeapGuard;
import io.quorate.server.api.common.QuotaGuard;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseServiceTest {
  private static final long SECOND = 1_000_000_000L;
  private static final RequestContext CONTEXT =
      RequestContext.of("/etcdserverpb.Lease/x", Map.of());

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = ActorTestKit.create();

  private final FakeMemberFacts facts = new FakeMemberFacts();
  private final AtomicLong nanos = new AtomicLong();
  private final Port port = new Port();
  private final FakeResponseStream out = new FakeResponseStream();
  private ActorRef<LeaseActor.Command> actor;
  private StreamMethod keepAlive;
  private final Map<String, UnaryHandler> handlers = new HashMap<>();

  /** The port to the other parts of the member: it applies proposals immediately. */
  private final class Port implements LeasePort, LeasePort.Keys {
    @Override
    public Keys keys() {
      return this;
    }

    @Override
    public CompletionStage<Boolean> checkIfFew(long id, Consumer<Bytes> check) {
      return hasManyKeys
          ? CompletableFuture.completedFuture(false)
          : check(List.of(id), check).thenApply(_ -> true);
    }

    @Override
    public CompletionStage<Void> check(List<Long> ids, Consumer<Bytes> check) {
      return list(ids.getFirst()).thenAccept(attached -> attached.forEach(check));
    }

    volatile boolean hasManyKeys;

    final Set<Long> leases = new ConcurrentSkipListSet<>();
    final List<StateMachineCommand> proposed = new CopyOnWriteArrayList<>();
    final List<Long> scans = new CopyOnWriteArrayList<>();
    volatile CompletableFuture<Boolean> scanned = CompletableFuture.completedFuture(true);
    volatile boolean fresh = true;
    volatile boolean leads = true;
    volatile long atLeader = 77;
    volatile boolean holdsRenewals;
    final Map<Long, CompletableFuture<Long>> held = new ConcurrentHashMap<>();

    @Override
    public void counted(int count) {}

    @Override
    public CompletionStage<?> commit(StateMachineCommand command) {
      return propose(null, command);
    }

    @Override
    public long appliedIndex() {
      return 0;
    }

    @Override
    public int count() {
      return leases.size();
    }

    @Override
    public CompletionStage<CommandResponse> proposeAsLeader(
        StateMachineCommand command, long term) {
      return propose(null, command);
    }

    @Override
    public CompletionStage<CommandResponse> propose(
        @Nullable AuthInfo client, StateMachineCommand command) {
      proposed.add(command);
      if (command instanceof StateMachineCommand.LeaseGrant grant) {
        if (!leases.add(grant.id())) {
          return CompletableFuture.failedFuture(EtcdError.LEASE_EXIST.exception());
        }
        actor.tell(new LeaseActor.Granted(grant.id(), Math.max(2, grant.ttl())));
        return CompletableFuture.completedFuture(
            new CommandResponse.Granted(1, grant.id(), Math.max(2, grant.ttl())));
      }
      if (command instanceof StateMachineCommand.LeaseRevoke revoke) {
        if (!leases.remove(revoke.id())) {
          return CompletableFuture.failedFuture(EtcdError.LEASE_NOT_FOUND.exception());
        }
        actor.tell(new LeaseActor.Revoked(revoke.id()));
      }
      if (command instanceof StateMachineCommand.LeaseCheckpoints checkpoint) {
        checkpoint
            .checkpoints()
            .forEach(l -> actor.tell(new LeaseActor.Checkpointed(l.id(), l.seconds())));
      }
      return CompletableFuture.completedFuture(new CommandResponse.Done(3));
    }

    @Override
    public CompletionStage<Void> awaitApplied() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean leadsAlone() {
      return fresh;
    }

    @Override
    public CompletionStage<Boolean> confirmLeadership() {
      return CompletableFuture.completedFuture(leads);
    }

    @Override
    public CompletionStage<Long> renewAtLeader(long id) {
      if (holdsRenewals) {
        return held.computeIfAbsent(id, any -> new CompletableFuture<>());
      }
      return atLeader >= 0
          ? CompletableFuture.completedFuture(atLeader)
          : CompletableFuture.failedFuture(EtcdError.TIMEOUT.exception());
    }

    @Override
    public CompletionStage<LeaseTimeToLive> timeToLiveAtLeader(long id, boolean keys) {
      return CompletableFuture.completedFuture(new LeaseTimeToLive(id, 100, 50, List.of()));
    }

    @Override
    public CompletionStage<List<Bytes>> list(long id) {
      scans.add(id);
      return scanned.thenApply(done -> List.of(Bytes.utf8("a"), Bytes.utf8("b")));
    }
  }

  private static final class Reply implements UnaryReply {
    final CompletableFuture<byte[]> answer = new CompletableFuture<>();

    @Override
    public void ok(FramedMessage message) {
      answer.complete(message.message());
    }

    @Override
    public ResponseStream stream(Runnable onLeft) {
      throw new AssertionError("leases answer with whole messages");
    }

    @Override
    public void fail(EtcdError.Code code, String text) {
      answer.completeExceptionally(new EtcdException(code, text));
    }

    @Override
    public boolean isDone() {
      return answer.isDone();
    }

    @Override
    public void onDone(Runnable action) {
      answer.whenComplete((done, failure) -> action.run());
    }
  }

  @BeforeEach
  void start() {
    actor =
        kit.spawn(
            LeaseActor.create(LeaseLimits.of(10, 100), port, new LeaseRevocations(), nanos::get));
    serve(TestClients.withoutUsers());
    actor.tell(new LeaseActor.Promoted(1, SECOND));
  }

  private void serve(Authenticator clients) {
    MethodTable.Builder builder = MethodTable.builder();
    LeaseService.of(
            new LeaseService.Shared(
                actor,
                port,
                facts,
                clients,
                new QuotaGuard(
                    CompletableFuture::new,
                    bytes -> true,
                    () -> false,
                    CompletableFuture::new,
                    Runnable::run),
                new LeaseIds(0, 1),
                new CallQueue(Runnable::run),
                new CallQueue(Runnable::run)),
            HeapGuard.leases(
                HeapAccount.ofProcess(), () -> 1 << 20, port::count, port::awaitApplied))
        .addTo(builder, kit.system());
    builder.intercept(
        new MethodTable.Interceptor() {
          @Override
          public UnaryHandler unary(String path, UnaryHandler next) {
            handlers.put(path, next);
            return next;
          }

          @Override
          public StreamMethod stream(String path, StreamMethod next) {
            keepAlive = next;
            return next;
          }
        });
  }

  private byte[] call(String method, MessageLite request) {
    Reply reply = new Reply();
    byte[] bytes = request.toByteArray();
    try {
      handlers.get("/etcdserverpb.Lease/" + method).call(CONTEXT, bytes, 0, bytes.length, reply);
    } catch (EtcdException refusal) {
      reply.fail(refusal);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    await().until(reply::isDone);
    return reply.answer.join();
  }

  private String refusal(String method, MessageLite request) {
    try {
      call(method, request);
      throw new AssertionError("was not refused");
    } catch (CompletionException e) {
      EtcdException error = (EtcdException) e.getCause();
      return error.code() + " " + error.text();
    }
  }

  /** Returns once the actor has started the lease's timer, so that the clock may advance. */
  private LeaseGrantResponse grant(long id, long ttl) throws Exception {
    byte[] response =
        call("LeaseGrant", LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    CompletableFuture<List<Long>> listed = new CompletableFuture<>();
    actor.tell(new LeaseActor.ListIds(listed));
    await().until(listed::isDone);
    return LeaseGrantResponse.parseFrom(response);
  }

  private LeaseTimeToLiveResponse timeToLive(long id, boolean keys) throws Exception {
    return LeaseTimeToLiveResponse.parseFrom(
        call(
            "LeaseTimeToLive",
            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build()));
  }

  private List<String> renewals(StreamHandler stream, long... ids) throws Exception {
    int before = out.messages().size();
    for (long id : ids) {
      stream.onMessage(renewal(id));
    }
    await().until(() -> out.messages().size() == before + ids.length);
    List<String> answers = new ArrayList<>();
    for (byte[] message : out.messages().subList(before, before + ids.length)) {
      LeaseKeepAliveResponse answer = LeaseKeepAliveResponse.parseFrom(message);
      assertThat(answer.toByteArray()).isEqualTo(message);
      assertThat(answer.getHeader()).isEqualTo(ResponseHeaderCodec.message(facts, facts.revision));
      answers.add(answer.getID() + ":" + answer.getTTL());
    }
    return answers;
  }

  @Test
  void grantsListsAndRevokes() throws Exception {
    assertThat(grant(0, 1).getID()).as("chosen").isEqualTo(257);
    assertThat(grant(7, 60).getTTL()).isEqualTo(60);
    LeaseLeasesResponse all =
        LeaseLeasesResponse.parseFrom(call("LeaseLeases", LeaseLeasesRequest.getDefaultInstance()));
    assertThat(all.getLeasesList()).extracting(LeaseStatus::getID).containsExactly(257L, 7L);
    LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(7).build();
    assertThat(LeaseRevokeResponse.parseFrom(call("LeaseRevoke", revoke)).getHeader().getRevision())
        .isEqualTo(3);
    assertThat(refusal("LeaseRevoke", revoke))
        .isEqualTo("not_found etcdserver: requested lease not found");
    assertThat(refusal("LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(9_000_000_001L).build()))
        .isEqualTo("out_of_range etcdserver: too large lease TTL");
  }

  @Test
  void reportsTheTimeToLiveAndTheKeys() throws Exception {
    grant(7, 60);
    nanos.set(20 * SECOND + 1);
    LeaseTimeToLiveResponse ttl = timeToLive(7, true);
    assertThat(ttl.getGrantedTTL()).isEqualTo(60);
    assertThat(ttl.getTTL()).isEqualTo(39);
    assertThat(ttl.getKeysList()).extracting(key -> key.toStringUtf8()).containsExactly("a", "b");
    assertThat(timeToLive(7, false).getKeysCount()).isZero();
    assertThat(timeToLive(8, true).getTTL()).isEqualTo(-1);
  }

  @Test
  void renewsInOrderAndAnswersZeroForAnUnknownLease() throws Exception {
    grant(7, 60);
    grant(8, 90);
    StreamHandler stream = keepAlive.open(CONTEXT, out);
    assertThat(renewals(stream, 7, 9, 8, 7)).containsExactly("7:60", "9:0", "8:90", "7:60");
    stream.onHalfClose();
    await().until(out::isClosed);
    assertThat(out.status()).isEqualTo("ok ");
  }

  @Test
  void expiresOnlyAfterLeadershipIsConfirmed() throws Exception {
    grant(7, 60);
    port.leads = false;
    nanos.set(61 * SECOND);
    StreamHandler stream = keepAlive.open(CONTEXT, out);
    stream.onMessage(renewal(7));
    assertThat(timeToLive(7, false).getTTL()).isEqualTo(-1);
    assertThat(port.proposed).hasSize(1);
    port.leads = true;
    await().until(() -> port.leases.isEmpty());
    await().until(() -> out.messages().size() == 1);
    assertThat(LeaseKeepAliveResponse.parseFrom(out.messages().get(0)).getTTL()).isZero();
  }

  @Test
  void aRenewalFirstResetsTheCheckpointedTtl() throws Exception {
    grant(7, 900);
    nanos.set(301 * SECOND);
    await().until(() -> port.proposed.size() == 2);
    StreamHandler stream = keepAlive.open(CONTEXT, out);
    assertThat(renewals(stream, 7)).containsExactly("7:900");
    assertThat(port.proposed.get(2))
        .isEqualTo(
            new StateMachineCommand.LeaseCheckpoints(
                List.of(new StateMachineCommand.LeaseCheckpoints.RemainingTtl(7, 0))));
    assertThat(renewals(stream, 7)).containsExactly("7:900");
    assertThat(port.proposed).hasSize(3);
  }

  @Test
  void aFollowerForwardsToTheLeader() throws Exception {
    grant(7, 60);
    actor.tell(new LeaseActor.Demoted());
    StreamHandler stream = keepAlive.open(CONTEXT, out);
    assertThat(renewals(stream, 7)).containsExactly("7:77");
    assertThat(timeToLive(7, false).getTTL()).isEqualTo(50);
    port.atLeader = -1;
    stream.onMessage(renewal(7));
    await().until(() -> out.status() != null);
    assertThat(out.status()).isEqualTo("unavailable etcdserver: request timed out");
  }

  @Test
  void aLeaderThatCannotConfirmItsLeadershipRenewsNothing() throws Exception {
    grant(7, 60);
    port.fresh = false;
    StreamHandler stream = keepAlive.open(CONTEXT, out);
    assertThat(renewals(stream, 7)).containsExactly("7:60");
    port.leads = false;
    assertThat(renewals(stream, 7)).as("from the leader").containsExactly("7:77");
  }

  @Test
  void aReplacedStoreReplacesTheLeases() throws Exception {
    grant(7, 60);
    actor.tell(new LeaseActor.Replaced(List.of(new ReplicatedLease(8, 900, 100))));
    assertThat(timeToLive(7, false).getTTL()).isEqualTo(-1);
    assertThat(timeToLive(8, false).getTTL()).isEqualTo(100);
  }

  @Test
  void connectionsTakeTurnsToCheckTheKeysOfTheirLeases() throws Exception {
    serve(TestClients.writing("a"));
    port.hasManyKeys = true;
    port.scanned = new CompletableFuture<>();
    RequestContext greedy = TestClients.context();
    for (long id : new long[] {1, 1, 1, 1, 1, 2}) {
      keepAlive
          .open(id == 1 ? greedy : TestClients.context(), new FakeResponseStream())
          .onMessage(renewal(id));
    }
    assertThat(port.scans).containsExactly(1L, 1L);
    port.scanned.complete(true);
    assertThat(port.scans).containsExactly(1L, 1L, 1L, 2L, 1L, 1L);
  }

  @Test
  void fewQueriesForKeysAreInProgressAndOthersPassThem() throws Exception {
    grant(7, 60);
    port.scanned = new CompletableFuture<>();
    byte[] query = LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build().toByteArray();
    for (int i = 0; i < 5; i++) {
      handlers
          .get("/etcdserverpb.Lease/LeaseTimeToLive")
          .call(CONTEXT, query, 0, query.length, new Reply());
    }
    assertThat(timeToLive(7, false).getGrantedTTL()).isEqualTo(60);
    assertThat(port.scans).hasSize(2);
    port.scanned.complete(true);
    await().until(() -> port.scans.size() == 5);
  }

  /** A list of leases takes its turns from callbacks, where an exception would be lost. */
  @Test
  void aTurnWithoutRoomFailsItsStageInsteadOfThrowing() {
    HeapHolder client = new HeapAccount(1 << 20, 0).newHolder();
    client.claim(HeapUse.RESPONSES).add(2 << 20);
    RequestContext context = RequestContext.of(CONTEXT.path(), Map.of(), CONTEXT.peer(), client);
    CompletionStage<List<Bytes>> keys =
        new CallQueue(Runnable::run)
            .take(TestCalls.unary(context, new Reply()), () -> port.list(7));
    assertThat(keys).isCompletedExceptionally();
    assertThat(port.scans).isEmpty();
  }

  @Test
  void aRenewalWithoutPermissionEndsTheStream() throws Exception {
    serve(TestClients.reading("a"));
    keepAlive.open(TestClients.context(), out).onMessage(renewal(7));
    await().until(out::isClosed);
    assertThat(out.status()).isEqualTo("permission_denied etcdserver: permission denied");
  }

  @Test
  void aKeyBeyondTheQuickCheckNeedsPermissionToo() throws Exception {
    serve(TestClients.writing("a"));
    port.hasManyKeys = true;
    keepAlive.open(TestClients.context(), out).onMessage(renewal(7));
    await().until(out::isClosed);
    assertThat(out.status()).isEqualTo("permission_denied etcdserver: permission denied");
  }

  @Test
  void leasesWithFewKeysAreCheckedTogether() throws Exception {
    serve(TestClients.writing("a"));
    port.scanned = new CompletableFuture<>();
    for (int id = 1; id <= 100; id++) {
      keepAlive.open(TestClients.context(), new FakeResponseStream()).onMessage(renewal(id));
    }
    assertThat(port.scans).hasSize(100);
  }

  @Test
  void renewalsThatHaveQueuedUpRunTogetherAndAreAnsweredInOrder() throws Exception {
    actor.tell(new LeaseActor.Demoted());
    port.holdsRenewals = true;
    StreamHandler stream = keepAlive.open(CONTEXT, out);
    for (int id = 1; id <= 100; id++) {
      stream.onMessage(renewal(id));
    }
    await().until(() -> port.held.containsKey(1L));
    port.held.get(1L).complete(60L);
    await().until(() -> port.held.size() == 100);
    for (long id = 100; id > 1; id--) {
      port.held.get(id).complete(60L);
    }
    await().until(() -> out.messages().size() == 100);
    for (int i = 0; i < 100; i++) {
      assertThat(LeaseKeepAliveResponse.parseFrom(out.messages().get(i)).getID()).isEqualTo(i + 1);
    }
  }

  private static byte[] renewal(long id) {
    return LeaseKeepAliveRequest.newBuilder().setID(id).build().toByteArray();
  }

  @Test
  void chosenIdsRiseAndPassThoseThatExist() throws Exception {
    long first = grant(0, 10).getID();
    assertThat(grant(0, 10).getID()).isEqualTo(first + 1);
    LongStream.rangeClosed(first + 2, first + 1_000).forEach(port.leases::add);

    assertThat(grant(0, 10).getID()).isGreaterThan(first + 1_000);
  }
}
