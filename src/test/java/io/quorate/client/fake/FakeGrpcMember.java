package io.quorate.client.fake;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.base.EtcdError;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.net.tls.TlsContext;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberAddResponse;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A fake member: a gRPC server on a free loopback port. It shares a {@link FakeStore} with the
 * other members of its cluster. Scripts of a test replace the behaviour of single methods.
 */
public final class FakeGrpcMember implements AutoCloseable {
  /** Logs each stream that a client cancels, which is normal here. */
  private static final Logger NOISE =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler");

  /** Logs a stack trace for each connection with the wrong protocol. */
  private static final Logger REFUSALS =
      Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport.connections");

  static {
    NOISE.setLevel(Level.SEVERE);
    REFUSALS.setLevel(Level.SEVERE);
  }

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
  private static final AtomicInteger IDS = new AtomicInteger();

  private final FakeStore store;
  private final long id;
  private final Map<String, Script> scripts = new ConcurrentHashMap<>();
  private final Map<String, AtomicInteger> counts = new ConcurrentHashMap<>();
  private final AtomicInteger cancelled = new AtomicInteger();
  private final AtomicInteger connections = new AtomicInteger();
  private final FakeHealth health = new FakeHealth();
  private final FakeMaintenance maintenance = new FakeMaintenance(this);
  private final List<FakeWatchStream> watches = new ArrayList<>();
  private final io.grpc.Server server;
  public volatile long cluster = FakeStore.CLUSTER;
  public volatile boolean isLearner;
  public volatile long knownRevision = Long.MAX_VALUE;
  public volatile boolean isMute;
  public volatile String refuseWatches = "";
  public volatile int fragmentEvents = Integer.MAX_VALUE;

  /** The behaviour of a method. */
  public interface Script {
    /** Handles {@code call}, at once, later or never. */
    void run(Call<?, ?> call);
  }

  /** A unary request, or one message of a stream. */
  public static final class Call<Q, A> {
    public final Q request;
    private final ServerCall<Q, A> call;
    private final Function<Q, A> work;
    private final boolean isStream;
    private volatile boolean isFailed;

    Call(Q request, ServerCall<Q, A> call, Function<Q, A> work, boolean isStream) {
      this.request = request;
      this.call = call;
      this.work = work;
      this.isStream = isStream;
    }

    /** Executes the request, and responds. */
    public void answer() {
      try {
        reply(work.apply(request));
      } catch (StatusRuntimeException e) {
        fail(e.getStatus());
      }
    }

    /** Executes the request without a response. */
    public void perform() {
      work.apply(request);
    }

    private void reply(A answer) {
      synchronized (call) {
        call.sendMessage(answer);
        if (!isStream) {
          call.close(Status.OK, new Metadata());
        }
      }
    }

    public void fail(Status status) {
      isFailed = true;
      synchronized (call) {
        call.close(status, new Metadata());
      }
    }

    public void fail(EtcdError error) {
      fail(FakeStore.status(error));
    }
  }

  public FakeGrpcMember(FakeStore store) {
    this(store, null);
  }

  public FakeGrpcMember(FakeStore store, TlsContext.@Nullable KeyFiles tls) {
    this(store, tls, 0x100 + IDS.incrementAndGet(), Integer.MAX_VALUE);
  }

  /** A member that allows {@code streamsMax} streams on each connection. */
  public static FakeGrpcMember limited(FakeStore store, int streamsMax) {
    return new FakeGrpcMember(store, null, 0x100 + IDS.incrementAndGet(), streamsMax);
  }

  /** A member of {@code other} with the same flags: it has this one's ID and advertises its URL. */
  public FakeGrpcMember twin(FakeStore other) {
    FakeGrpcMember twin = new FakeGrpcMember(other, null, id, Integer.MAX_VALUE);
    other
        .members()
        .replaceAll(each ->
            each.getID() == id
                ? each.toBuilder().setClientURLs(0, "http://" + endpoint()).build()
                : each);
    return twin;
  }

  private FakeGrpcMember(
      FakeStore store, TlsContext.@Nullable KeyFiles tls, long id, int streamsMax) {
    this.id = id;
    this.store = store;
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(ReservedAddress.next())
            .directExecutor()
            .maxConcurrentCallsPerConnection(streamsMax)
            .maxInboundMessageSize(64 << 20)
            .permitKeepAliveTime(1, java.util.concurrent.TimeUnit.MILLISECONDS)
            .addTransportFilter(
                new io.grpc.ServerTransportFilter() {
                  @Override
                  public io.grpc.Attributes transportReady(io.grpc.Attributes attributes) {
                    connections.incrementAndGet();
                    return attributes;
                  }

                  @Override
                  public void transportTerminated(io.grpc.Attributes attributes) {
                    connections.decrementAndGet();
                  }
                });
    if (tls != null) {
      builder.useTransportSecurity(tls.certificate().toFile(), tls.key().toFile());
    }
    services().forEach(builder::addService);
    try {
      this.server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    store
        .members()
        .add(
            Member.newBuilder()
                .setID(id)
                .setName("m" + id)
                .addClientURLs((tls == null ? "http://" : "https://") + "127.0.0.1:" + port())
                .build());
  }

  private List<ServerServiceDefinition> services() {
    return List.of(
        ServerServiceDefinition.builder("etcdserverpb.Cluster")
            .addMethod(
                MethodDescriptors.unary(RpcMethods.MEMBER_LIST, MemberListRequest.parser()),
                unary(request -> members()))
            .addMethod(
                MethodDescriptors.unary(RpcMethods.MEMBER_ADD, MemberAddRequest.parser()),
                unary(request -> MemberAddResponse.getDefaultInstance()))
            .build(),
        ServerServiceDefinition.builder("etcdserverpb.KV")
            .addMethod(
                MethodDescriptors.unary(RpcMethods.RANGE, RangeRequest.parser()),
                unary(request -> store.range(request, knownRevision).setHeader(header()).build()))
            .addMethod(
                MethodDescriptors.unary(RpcMethods.PUT, PutRequest.parser()),
                unary(request -> {
                  store.put(request);
                  return PutResponse.newBuilder().setHeader(header()).build();
                }))
            .addMethod(
                MethodDescriptors.unary(RpcMethods.DELETE, DeleteRangeRequest.parser()),
                unary(request -> {
                  long gone = store.delete(request);
                  return DeleteRangeResponse.newBuilder()
                      .setHeader(header())
                      .setDeleted(gone)
                      .build();
                }))
            .addMethod(
                MethodDescriptors.unary(RpcMethods.TXN, TxnRequest.parser()),
                unary(request -> TxnResponse.newBuilder().setHeader(header()).build()))
            .build(),
        ServerServiceDefinition.builder("etcdserverpb.Auth")
            .addMethod(
                MethodDescriptors.unary(RpcMethods.AUTHENTICATE, AuthenticateRequest.parser()),
                unary(request ->
                    AuthenticateResponse.newBuilder().setToken(store.authenticate()).build()))
            .build(),
        leases(),
        ServerServiceDefinition.builder("etcdserverpb.Watch")
            .addMethod(
                MethodDescriptors.of(
                    RpcMethods.WATCH, MethodType.BIDI_STREAMING, WatchRequest.parser()),
                (call, headers) -> {
                  FakeWatchStream stream = new FakeWatchStream(call, store, this);
                  synchronized (watches) {
                    watches.add(stream);
                  }
                  call.sendHeaders(new Metadata());
                  call.request(1);
                  return stream;
                })
            .build(),
        maintenance.service(),
        health.service());
  }

  private ServerServiceDefinition leases() {
    return ServerServiceDefinition.builder("etcdserverpb.Lease")
        .addMethod(
            MethodDescriptors.unary(RpcMethods.LEASE_GRANT, LeaseGrantRequest.parser()),
            unary(request ->
                LeaseGrantResponse.newBuilder()
                    .setHeader(header())
                    .setID(store.grant(request.getID(), request.getTTL()))
                    .setTTL(request.getTTL())
                    .build()))
        .addMethod(
            MethodDescriptors.unary(RpcMethods.LEASE_TIME_TO_LIVE, LeaseTimeToLiveRequest.parser()),
            unary(request ->
                LeaseTimeToLiveResponse.newBuilder()
                    .setHeader(header())
                    .setTTL(store.secondsLeft(request.getID()))
                    .build()))
        .addMethod(
            MethodDescriptors.unary(RpcMethods.LEASE_REVOKE, LeaseRevokeRequest.parser()),
            unary(request -> {
              if (!store.revoke(request.getID())) {
                throw FakeStore.refusal(EtcdError.LEASE_NOT_FOUND);
              }
              return LeaseRevokeResponse.newBuilder().setHeader(header()).build();
            }))
        .addMethod(
            MethodDescriptors.of(
                RpcMethods.LEASE_KEEP_ALIVE,
                MethodType.BIDI_STREAMING,
                LeaseKeepAliveRequest.parser()),
            this::keepAlive)
        .build();
  }

  private ServerCall.Listener<LeaseKeepAliveRequest> keepAlive(
      ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Metadata headers) {
    count("LeaseKeepAlive stream").incrementAndGet();
    call.sendHeaders(new Metadata());
    call.request(1);
    return new ServerCall.Listener<>() {
      private boolean isFailed;

      @Override
      public void onMessage(LeaseKeepAliveRequest message) {
        if (isFailed) {
          return;
        }
        call.request(1);
        var renewal =
            new Call<>(
                message,
                call,
                request ->
                    LeaseKeepAliveResponse.newBuilder()
                        .setHeader(header())
                        .setID(request.getID())
                        .setTTL(store.keepAlive(request.getID()))
                        .build(),
                true);
        run(renewal);
        isFailed = renewal.isFailed;
      }
    };
  }

  <Q, A> ServerCallHandler<Q, A> unary(Function<Q, A> work) {
    return (call, headers) -> {
      call.request(2);
      call.sendHeaders(new Metadata());
      return new ServerCall.Listener<>() {
        @Override
        public void onMessage(Q message) {
          boolean isOpen =
              call.getMethodDescriptor().getFullMethodName().contains(".Auth/")
                  || call.getMethodDescriptor().getFullMethodName().contains(".Cluster/");
          Call<Q, A> made = new Call<>(message, call, work, false);
          if (isOpen || store.isKnown(headers.get(TOKEN))) {
            run(made);
          } else {
            count("without token").incrementAndGet();
            made.fail(EtcdError.INVALID_AUTH_TOKEN);
          }
        }

        @Override
        public void onCancel() {
          cancelled.incrementAndGet();
        }
      };
    };
  }

  private void run(Call<?, ?> call) {
    String name = call.call.getMethodDescriptor().getFullMethodName();
    count(name).incrementAndGet();
    scripts.getOrDefault(name, Call::answer).run(call);
  }

  private AtomicInteger count(String name) {
    return counts.computeIfAbsent(name, key -> new AtomicInteger());
  }

  private MemberListResponse members() {
    return MemberListResponse.newBuilder()
        .setHeader(header())
        .addAllMembers(
            store.members().stream()
                .map(member ->
                    member.getID() == id
                        ? member.toBuilder().setIsLearner(isLearner).build()
                        : member)
                .toList())
        .build();
  }

  ResponseHeader header() {
    return ResponseHeader.newBuilder()
        .setClusterId(cluster)
        .setMemberId(id)
        .setRevision(Math.min(knownRevision, store.revision()))
        .setRaftTerm(2)
        .build();
  }

  // For tests.

  /** Replaces the behaviour of a method. */
  public void on(RpcMethod<? extends MessageLite, ? extends MessageLite> method, Script script) {
    scripts.put(method.name(), script);
  }

  /** Restores the normal behaviour of a method. */
  public void resume(RpcMethod<? extends MessageLite, ? extends MessageLite> method) {
    scripts.remove(method.name());
  }

  /** The number of received requests, or of messages on streams. */
  public int count(RpcMethod<? extends MessageLite, ? extends MessageLite> method) {
    return count(method.name()).get();
  }

  /** The number of opened keep-alive streams. */
  public int keepAliveStreams() {
    return count("LeaseKeepAlive stream").get();
  }

  /** The number of calls without a valid token. */
  public int unauthenticatedCalls() {
    return count("without token").get();
  }

  /** The number of calls that the client cancelled. */
  public int cancelled() {
    return cancelled.get();
  }

  public int connections() {
    return connections.get();
  }

  public FakeHealth health() {
    return health;
  }

  public FakeMaintenance maintenance() {
    return maintenance;
  }

  /** All watch streams, including those that have ended. */
  public List<FakeWatchStream> watches() {
    synchronized (watches) {
      return List.copyOf(watches);
    }
  }

  public long id() {
    return id;
  }

  int port() {
    return server.getPort();
  }

  public String endpoint() {
    return "127.0.0.1:" + port();
  }

  /** Sends GOAWAY, and lets calls in flight finish. */
  public void goAway() {
    server.shutdown();
  }

  /** Stops at once. */
  @Override
  public void close() {
    server.shutdownNow();
    try {
      server.awaitTermination();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
