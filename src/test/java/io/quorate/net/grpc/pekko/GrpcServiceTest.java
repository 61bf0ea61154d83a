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
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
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
import io.quorate.server.api.FakeResponseStream;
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
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bridge, with a service that does what the id of a lease tells it. */
class GrpcServiceTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final String KEEP_ALIVE = Lease.name + "/LeaseKeepAlive";
  private static final long REFUSED = 1;
  private static final long BROKEN = 2;
  private static final long SILENT = 3;
  private static final long ENDLESS = 4;

  private static final AtomicInteger OPEN_STREAMS = new AtomicInteger();
  private static final AtomicInteger PRODUCED = new AtomicInteger();
  private static final AtomicInteger CANCELLED = new AtomicInteger();
  private static volatile List<String> stack = List.of();
  private static TestServer server;
  private static ManagedChannel channel;

  private record Service(Call call) implements Lease {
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
      OPEN_STREAMS.incrementAndGet();
      return requests
          .mapAsync(1, request -> outcome(request.getID()))
          .flatMapConcat(id -> id == ENDLESS ? Source.repeat(id) : Source.single(id))
          .map(
              id ->
                  LeaseKeepAliveResponse.newBuilder()
                      .setID(id)
                      .setTTL(PRODUCED.incrementAndGet())
                      .build())
          .watchTermination(
              (unused, stopped) -> {
                stopped.whenComplete((done, failure) -> OPEN_STREAMS.decrementAndGet());
                return unused;
              });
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

  @BeforeAll
  static void start() {
    MethodTable.Builder table = MethodTable.builder();
    new GrpcService<Lease>(Lease.description, LeaseHandlerFactory::partial, Service::new)
        .addTo(table, KIT.system());
    new Reflection(List.of(Lease.description), KIT.system()).addTo(table);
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
    TestCall unary = grant(SILENT);
    TestCall stream = TestCall.stream(channel, KEEP_ALIVE).send(renewal(SILENT));
    await().until(() -> server.server().pendingCalls() == 1 && OPEN_STREAMS.get() == 1);
    unary.cancel();
    await().until(() -> CANCELLED.get() == before + 1);
    stream.cancel();
  }

  /** The transport cancels a handler first, and then sends the status of a deadline or a stop. */
  @Test
  void aCancelledStreamLeavesItsStatusToTheTransport() {
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    FakeResponseStream out =
        new FakeResponseStream() {
          @Override
          public Runnable holdState(int bytes) {
            return () -> stopped.complete(null);
          }
        };
    Materializer materializer = Materializer.matFromSystem(KIT.system());
    new HandledMethod(
            "/" + KEEP_ALIVE,
            true,
            call -> LeaseHandlerFactory.create(new Service(call), KIT.system()),
            materializer,
            "pekko.actor.default-dispatcher")
        .open(RequestContext.of(KEEP_ALIVE, Map.of()), out)
        .onCancel();
    stopped.join();
    assertThat(out.status()).isNull();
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
    stream.cancel();
  }

  @Test
  void aLargeMessageOfAStreamIsRefused() {
    byte[] large = field(9, new byte[StreamingCall.MESSAGE_BYTES_MAX]);
    assertThat(text(TestCall.stream(channel, KEEP_ALIVE).read(1).send(large).status()))
        .startsWith("RESOURCE_EXHAUSTED grpc: received message larger than max");
  }

  @Test
  void aClientThatDoesNotReadStopsTheService() {
    TestCall stream =
        TestCall.stream(server.channelOfWindow(1024), KEEP_ALIVE).send(renewal(ENDLESS));
    int first = PRODUCED.get();
    AtomicInteger last = new AtomicInteger();
    await()
        .until(
            () -> {
              grant(7).only();
              int now = PRODUCED.get();
              return now > first + 1000 && last.getAndSet(now) == now;
            });
    assertThat(last.get() - first).isLessThan(50_000);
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
}
