package io.quorate.simulator.recipes;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.wire.AuthTokens;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.ConnectionStates;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.Watchdog;
import io.quorate.client.wire.transport.Scheduler;
import io.quorate.client.wire.transport.Transport;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.member.SimNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The link of one program to the members. It delays all messages, loses some, and can be cut. */
final class SimTransport implements Transport {
  static final int CALL_MILLIS_MAX = 4_000;
  private static final int PROBE_MILLIS_MAX = 1_500;

  final Scene scene;
  final SimScheduler process;
  final AuthTokens tokens;
  final int lossPerMille;

  /** The requests since somebody has cleared this list. */
  final List<MessageLite> requests = new ArrayList<>();

  /** Whether the outcome of a write was unknown at any time. */
  boolean hadDoubt;

  private final String name;
  private final int latencyMillis;
  private final long callMillis;
  private final ConnectionStates states = new ConnectionStates();
  private final Set<Listener> listeners = new LinkedHashSet<>();
  private final Set<SimCall<?, ?>> calls = new LinkedHashSet<>();
  private final Set<SimStream<?, ?>> streams = new LinkedHashSet<>();
  private long cutUntil;
  private boolean isClosed;

  SimTransport(Scene scene, String name, SimScheduler process, Supplier<String> passwords) {
    this.scene = scene;
    this.name = name;
    this.process = process;
    this.lossPerMille = scene.oneOf(10, 50, 200);
    this.latencyMillis = scene.oneOf(1, 1, 10, 60);
    this.callMillis = scene.oneOf(1_500, CALL_MILLIS_MAX);
    var credentials = new ChannelSettings.Credentials("app", "", Optional.of(passwords));
    this.tokens = new AuthTokens(Optional.of(credentials), this, () -> {});
    states.update(ConnectionState.Status.READY, "simulated");
    probe();
  }

  private void probe() {
    List.copyOf(streams).forEach(SimStream::endIfBroken);
    var _ = schedule(scene.random.nextInt(PROBE_MILLIS_MAX), this::probe);
  }

  /** The member for a call or a stream; null if none is ready. */
  @Nullable SimNode pick() {
    SimNode node = isCut() ? null : scene.members.get();
    return node != null && node.takesClients() && node.node().hasLeader() ? node : null;
  }

  /** The time that a message takes, in nanoseconds. */
  long latency() {
    return scene.upTo(latencyMillis);
  }

  void cut(long nanos) {
    cutUntil = Math.max(cutUntil, scene.time.now() + nanos);
  }

  boolean isCut() {
    return scene.time.now() < cutUntil;
  }

  void forget(SimStream<?, ?> stream) {
    streams.remove(stream);
  }

  long watches() {
    return streams.stream().filter(stream -> stream.isWatch).count();
  }

  void endStreams() {
    List.copyOf(streams).forEach(stream -> stream.cancel("the client is closed"));
  }

  @Override
  public <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> call(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode, LongConsumer beforeDecode) {
    SimCall<A, R> call =
        new SimCall<>(
            this,
            method,
            request,
            (response, sentNanos) -> {
              beforeDecode.accept(sentNanos);
              return decode.apply(response);
            });
    if (isClosed) {
      call.completeExceptionally(new ClientException.Closed());
      return call;
    }
    requests.add(request);
    calls.add(call);
    var _ =
        call.whenComplete((_, failure) -> {
          hadDoubt |= failure instanceof ClientException.Ambiguous || call.isCancelled();
          calls.remove(call);
        });
    call.begin();
    return call;
  }

  @Override
  public <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> callForPage(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode) {
    return call(method, request, decode);
  }

  @Override
  public <Q extends MessageLite, A extends MessageLite> GrpcStream<Q, A> stream(
      RpcMethod<Q, A> method, GrpcStream.Receiver<Q, A> receiver) {
    return new SimStream<>(this, method.name().equals(RpcMethods.WATCH.name()), receiver);
  }

  @Override
  public void open(GrpcStream<?, ?> created) {
    SimStream<?, ?> stream = (SimStream<?, ?>) created;
    streams.add(stream);
    if (isClosed) {
      endStreams();
    } else if (!tokens.isMissing()) {
      execute(stream::connect);
    } else {
      tokens
          .renew(null)
          .whenComplete((_, failure) -> {
            switch (failure) {
              case null -> execute(stream::connect);
              case ClientException.Refused why -> stream.end(why.code(), "" + why.getMessage());
              default -> stream.end(Code.UNAVAILABLE, "" + failure.getMessage());
            }
          });
    }
  }

  @Override
  public boolean renewToken(GrpcStream<?, ?> stream) {
    tokens.renew(stream.token());
    return true;
  }

  @Override
  public Optional<Future<?>> schedule(long millis, Runnable work) {
    Runnable unlessClosed =
        () -> {
          if (!isClosed) {
            work.run();
          }
        };
    return isClosed
        ? Optional.empty()
        : Optional.of(process.timer(millis * VirtualTime.MILLIS, unlessClosed));
  }

  @Override
  public long nanoTime() {
    return process.nanoTime();
  }

  @Override
  public void execute(Runnable work) {
    if (states.current().status() != ConnectionState.Status.CLOSED) {
      process.later(0, work);
    }
  }

  @Override
  public void whileBlocked(Consumer<Watchdog.Stall> work) {}

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
    if (isClosed) {
      listener.onChannelClosed();
    }
  }

  @Override
  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  @Override
  public long callMillis() {
    return callMillis;
  }

  @Override
  public String describeFailures() {
    return "simulated";
  }

  @Override
  public ConnectionStates states() {
    return states;
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public void close() {
    isClosed = true;
    List.copyOf(listeners).forEach(Listener::onChannelClosed);
    states.update(ConnectionState.Status.CLOSED, "the client is closed");
    List.copyOf(calls).forEach(call -> call.completeExceptionally(new ClientException.Closed()));
    endStreams();
  }

  @Override
  public Scheduler scheduler() {
    return process;
  }

  @Override
  public String toString() {
    return name;
  }
}
