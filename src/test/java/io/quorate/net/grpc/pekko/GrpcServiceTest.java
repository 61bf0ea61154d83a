package io.quorate.net.grpc.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.UnknownFieldSet;
import grpc.reflection.v1alpha.reflection.ServerReflectionResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.proto.etcd.Lease;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseHandlerFactory;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.health.Health;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthCheckResponse;
import io.quorate.proto.health.HealthHandlerFactory;
import io.quorate.proto.health.HealthListRequest;
import io.quorate.proto.health.HealthListResponse;
import io.quorate.proto.own.Renewal;
import io.quorate.proto.own.RenewalHandlerFactory;
import io.quorate.server.api.FakeResponseStream;
import io.quorate.testkit.InternalErrorCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scala.jdk.javaapi.CollectionConverters;

/** The bridge, with a service that does what the id of a lease tells it. */
class GrpcServiceTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final String KEEP_ALIVE = Lease.name + "/LeaseKeepAlive";
  private static final String WATCH = Health.name + "/Watch";
  private static final long REFUSED = 1;
  private static final long BROKEN = 2;
  private static final long SILENT = 3;

  private static final AtomicInteger OPEN_STREAMS = new AtomicInteger();
  private static final AtomicInteger PRODUCED = new AtomicInteger();
  private static final AtomicInteger CANCELLED = new AtomicInteger();
  private static volatile List<String> stack = List.of();
  private static TestServer server;
  private static ManagedChannel channel;

  private record Service(Call call) implements Lease, Renewal {
    @Override
    public CompletionStage<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
      stack =
          Stream.of(new Throwable().getStackTrace()).map(StackTraceElement::getClassName).toList();
      return outcome(request.getID())
          .thenApply(id -> LeaseGrantResponse.newBuilder().setID(id).build());
    }

    private CompletionStage<Long> outcome(long id) {
      if (id == REFUSED) {
        throw new EtcdException(EtcdError.Code.NOT_FOUND, "100% %41 + ä\n");
      }
      if (id == SILENT) {
        call.onDone(CANCELLED::incrementAndGet);
        return new CompletableFuture<>();
      }
      return id == BROKEN
          ? CompletableFuture.failedFuture(new IOException("no disk"))
          : CompletableFuture.completedFuture(id);
    }

    @Override
    public Source<LeaseKeepAliveResponse, NotUsed> leaseKeepAlive(
        Source<LeaseKeepAliveRequest, NotUsed> requests) {
      throw new AssertionError("a renewal must not materialize a stream");
    }

    @Override
    public CompletionStage<LeaseKeepAliveResponse> renew(LeaseKeepAliveRequest request) {
      PRODUCED.incrementAndGet();
      return outcome(request.getID())
          .thenApply(id -> LeaseKeepAliveResponse.newBuilder().setID(id).build());
    }

    @Override
    public CompletionStage<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
      return CompletableFuture.completedFuture(LeaseRevokeResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<LeaseTimeToLiveResponse> leaseTimeToLive(
        LeaseTimeToLiveRequest request) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<LeaseLeasesResponse> leaseLeases(LeaseLeasesRequest request) {
      return new CompletableFuture<>();
    }
  }

  /** A server stream without an end. */
  private static final class Endless implements Health {
    @Override
    public Source<HealthCheckResponse, NotUsed> watch(HealthCheckRequest request) {
      OPEN_STREAMS.incrementAndGet();
      return Source.repeat(HealthCheckResponse.getDefaultInstance())
          .map(response -> {
            PRODUCED.incrementAndGet();
            return response;
          })
          .watchTermination((unused, stopped) -> {
            stopped.whenComplete((done, failure) -> OPEN_STREAMS.decrementAndGet());
            return unused;
          });
    }

    @Override
    public CompletionStage<HealthCheckResponse> check(HealthCheckRequest request) {
      return new CompletableFuture<>();
    }

    @Override
    public CompletionStage<HealthListResponse> list(HealthListRequest request) {
      return new CompletableFuture<>();
    }
  }

  @BeforeAll
  static void start() {
    MethodTable.Builder table = MethodTable.builder();
    new GrpcService<Lease>(Lease.description, LeaseHandlerFactory::partial, Service::new)
        .answeringEach(
            new GrpcService<Renewal>(
                Renewal.description, RenewalHandlerFactory::partial, Service::new))
        .addTo(table, KIT.system());
    new GrpcService<Health>(
            Health.description, HealthHandlerFactory::partial, call -> new Endless())
        .addTo(table, KIT.system());
    new Reflection(List.of(Lease.description, Health.description), KIT.system()).addTo(table);
    server = new TestServer(table.build());
    channel = server.channel();
  }

  @AfterAll
  static void stop() {
    server.close();
    KIT.shutdownTestKit();
  }

  @AfterEach
  void everyStreamStops() {
    await().until(() -> OPEN_STREAMS.get() == 0);
  }

  private static TestCall grant(long id) {
    byte[] request = LeaseGrantRequest.newBuilder().setID(id).build().toByteArray();
    return TestCall.unary(channel, Lease.name + "/LeaseGrant", request);
  }

  private static byte[] renewal(long id) {
    return LeaseKeepAliveRequest.newBuilder().setID(id).build().toByteArray();
  }

  private static String text(Status status) {
    return status.getCode() + " " + status.getDescription();
  }

  @Test
  void theGeneratedHandlerCallsTheServiceOnTheThreadOfTheTransport() throws Exception {
    assertThat(LeaseGrantResponse.parseFrom(grant(7).only()).getID()).isEqualTo(7);
    assertThat(stack)
        .containsSubsequence(
            LeaseHandlerFactory.class.getName(), "io.quorate.net.grpc.UnaryRequestReader");
  }

  @Test
  void anEmptyResponseIsAMessage() {
    assertThat(TestCall.unary(channel, Lease.name + "/LeaseRevoke", new byte[0]).only()).isEmpty();
  }

  @Test
  @InternalErrorCheck.Expected
  void errorsKeepTheirCodesAndTexts() {
    assertThat(text(grant(REFUSED).status())).isEqualTo("NOT_FOUND 100% %41 + ä\n");
    assertThat(text(grant(BROKEN).status())).isEqualTo("UNKNOWN no disk");
    TestCall stream = TestCall.stream(channel, KEEP_ALIVE).read(9).send(renewal(7));
    await().until(() -> stream.messages().size() == 1);
    assertThat(text(stream.send(renewal(REFUSED)).status())).isEqualTo("NOT_FOUND 100% %41 + ä\n");
  }

  @Test
  void malformedMessagesGetTheTextsOfGrpcGo() {
    byte[] garbage = {(byte) 0xff};
    assertThat(text(TestCall.unary(channel, Lease.name + "/LeaseGrant", garbage).status()))
        .startsWith("INTERNAL grpc: error unmarshalling request: proto: cannot parse");
    for (String path :
        List.of(KEEP_ALIVE, "grpc.reflection.v1.ServerReflection/ServerReflectionInfo")) {
      assertThat(text(TestCall.stream(channel, path).read(1).send(garbage).status()))
          .startsWith("INTERNAL grpc: failed to unmarshal the received message");
    }
  }

  @Test
  void aServiceHearsOfCancellation() {
    int before = CANCELLED.get();
    int produced = PRODUCED.get();
    TestCall unary = grant(SILENT);
    TestCall stream = TestCall.stream(channel, KEEP_ALIVE).send(renewal(SILENT));
    await().until(() -> server.server().pendingCalls() == 1 && PRODUCED.get() > produced);
    unary.cancel();
    await().until(() -> CANCELLED.get() == before + 1);
    stream.cancel();
    await().until(() -> CANCELLED.get() == before + 2);
  }

  /** The transport cancels a handler first, and then sends the status of a deadline or a stop. */
  @Test
  void aCancelledStreamLeavesItsStatusToTheTransport() throws Exception {
    RequestContext context = RequestContext.of(WATCH, Map.of());
    FakeResponseStream out = new FakeResponseStream();
    StreamHandler call =
        new ServerStreamCall(
            new HandledMethod(
                "/" + WATCH, each -> HealthHandlerFactory.create(new Endless(), KIT.system())),
            Materializer.matFromSystem(KIT.system()),
            KIT.system().classicSystem().dispatchers().defaultGlobalDispatcher(),
            context,
            out);
    call.onMessage(new byte[0]);
    assertThat(context.holder().longLivedBytes()).isPositive();
    call.onCancel();
    await().until(() -> context.holder().longLivedBytes() == 0);
    assertThat(out.status()).isNull();
  }

  @Test
  void aStreamThatBeginsDuringAStopIsNoInternalError() throws Exception {
    Materializer stopped = Materializer.createMaterializer(KIT.system());
    stopped.shutdown();
    FakeResponseStream out = new FakeResponseStream();
    new ServerStreamCall(
            new HandledMethod(
                "/" + WATCH, each -> HealthHandlerFactory.create(new Endless(), KIT.system())),
            stopped,
            KIT.system().classicSystem().dispatchers().defaultGlobalDispatcher(),
            RequestContext.of(WATCH, Map.of()),
            out)
        .onMessage(new byte[0]);
    await().until(() -> out.status() != null);
    // A stream that never began does not stop either.
    OPEN_STREAMS.decrementAndGet();
    assertThat(String.valueOf(out.status())).contains("etcdserver: server stopped");
  }

  @Test
  void aBurstOfRequestsIsAnsweredInOrder() throws Exception {
    TestCall stream = TestCall.stream(channel, KEEP_ALIVE).read(Integer.MAX_VALUE);
    List<Long> ids = LongStream.range(10, 5000).boxed().toList();
    ids.forEach(id -> stream.send(renewal(id)));
    assertThat(stream.end().status().isOk()).isTrue();
    List<Long> answered = new ArrayList<>();
    for (byte[] message : stream.messages()) {
      answered.add(LeaseKeepAliveResponse.parseFrom(message).getID());
    }
    assertThat(answered).isEqualTo(ids);
  }

  /** The requests wait for the first response, and are then answered at once. */
  @Test
  void manyWaitingRequestsNeedNoDeepStack() throws Exception {
    FakeResponseStream out = new FakeResponseStream();
    CompletableFuture<Void> first = new CompletableFuture<>();
    HttpResponse empty = HttpResponse.create().withEntity(new byte[FramedMessage.PREFIX_BYTES]);
    StreamHandler call =
        BidiStreamCall.open(
            new HandledMethod("/a/b", each -> request -> first.thenApply(done -> empty)),
            RequestContext.of(KEEP_ALIVE, Map.of()),
            out,
            0,
            BidiStreamCall.BATCH_MAX);
    for (int i = 0; i < 20_000; i++) {
      call.onMessage(new byte[0]);
    }
    call.onHalfClose();
    first.complete(null);
    assertThat(out.messages()).hasSize(20_000);
  }

  @Test
  void requestsThatWaitStopTheClient() {
    TestCall stream = TestCall.stream(channel, KEEP_ALIVE).send(renewal(SILENT));
    byte[] padded = field(9, new byte[8000]);
    await().until(stream::isReady);
    // Far more than the windows of HTTP/2 hold.
    for (int i = 0; i < 1000; i++) {
      stream.send(padded);
    }
    // The connection sends its calls in turns, so these outlast what it could send of the stream.
    for (int i = 0; i < 50; i++) {
      TestCall.unary(channel, Lease.name + "/LeaseRevoke", field(9, new byte[400_000])).only();
    }
    assertThat(stream.isReady()).isFalse();
    int before = CANCELLED.get();
    stream.cancel();
    await().until(() -> CANCELLED.get() == before + 1);
  }

  @Test
  void aLargeMessageOfAStreamIsRefused() {
    byte[] large = field(9, new byte[BidiStreamCall.MESSAGE_BYTES_MAX]);
    assertThat(text(TestCall.stream(channel, KEEP_ALIVE).read(1).send(large).status()))
        .startsWith("RESOURCE_EXHAUSTED grpc: received message larger than max");
  }

  @Test
  void aClientThatDoesNotReadStopsTheService() {
    int first = PRODUCED.get();
    TestCall stream = TestCall.stream(server.channelOfWindow(1024), WATCH).send(new byte[0]).end();
    AtomicInteger last = new AtomicInteger();
    await()
        .until(() -> {
          grant(7).only();
          int now = PRODUCED.get();
          return now > first + 300 && last.getAndSet(now) == now;
        });
    assertThat(last.get() - first).isLessThan(5_000);
    stream.cancel();
  }

  private static byte[] field(int number, byte[] value) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(value));
    return UnknownFieldSet.newBuilder().addField(number, field.build()).build().toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1", "v1alpha"})
  void reflectionListsAndDescribesTheServices(String version) throws Exception {
    int listServices = 7;
    int fileContainingSymbol = 4;
    TestCall call =
        TestCall.stream(
                channel, "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
            .read(3)
            .send(field(listServices, new byte[0]))
            .send(field(fileContainingSymbol, Lease.name.getBytes(StandardCharsets.UTF_8)))
            .end();
    assertThat(call.status().isOk()).isTrue();
    var list =
        (ServerReflectionResponse) ServerReflectionResponse.parseFrom(call.messages().get(0));
    assertThat(list.getListServicesResponse().toString()).contains(Lease.name);
    var file =
        (ServerReflectionResponse) ServerReflectionResponse.parseFrom(call.messages().get(1));
    assertThat(
            FileDescriptorProto.parseFrom(
                file.getFileDescriptorResponse().fileDescriptorProto().head()))
        .isEqualTo(Lease.description.descriptor().toProto());
  }

  private static ServerReflectionResponse reflect(String symbol) {
    int fileContainingSymbol = 4;
    TestCall call =
        TestCall.stream(channel, "grpc.reflection.v1.ServerReflection/ServerReflectionInfo")
            .read(2)
            .send(field(fileContainingSymbol, symbol.getBytes(StandardCharsets.UTF_8)))
            .end();
    assertThat(call.status().isOk()).isTrue();
    return (ServerReflectionResponse) ServerReflectionResponse.parseFrom(call.messages().get(0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "etcdserverpb.Lease.LeaseGrant",
        "etcdserverpb.ResponseHeader",
        "grpc.reflection.v1.ServerReflection",
        "grpc.health.v1.HealthCheckResponse.ServingStatus"
      })
  void reflectionReturnsTheFileOfAnySymbolWithItsImports(String symbol) throws Exception {
    List<FileDescriptorProto> files = new ArrayList<>();
    for (ByteString file :
        CollectionConverters.asJava(
            reflect(symbol).getFileDescriptorResponse().fileDescriptorProto())) {
      files.add(FileDescriptorProto.parseFrom(file));
    }
    assertThat(symbol).startsWith(files.get(0).getPackage() + ".");
    assertThat(files.stream().map(FileDescriptorProto::getName))
        .containsAll(files.stream().flatMap(file -> file.getDependencyList().stream()).toList());
  }

  @Test
  void reflectionReportsAnUnknownSymbol() {
    assertThat(reflect("no.Such").getErrorResponse().errorCode())
        .isEqualTo(Status.Code.NOT_FOUND.value());
  }
}
