package io.quorate.net.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.EtcdException;
import io.quorate.net.http.ClientConnections;
import io.quorate.net.http.RequestHead;
import io.quorate.net.http.Responder;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.threads.ConnectionGuard;
import io.quorate.platform.threads.Failures;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The metadata, deadline and peer of a call. Immutable, except for its stages. */
public final class RequestContext {
  /** The deadline of a call that has none. */
  public static final long NO_DEADLINE = Long.MAX_VALUE;

  /**
   * A client.
   *
   * @param address its address and port
   * @param tls the TLS session of its connection, if there is one
   */
  public record Peer(String address, @Nullable SSLSession tls) {
    /** Its address without the port. */
    public String host() {
      return ClientConnections.hostOf(address);
    }
  }

  private final RequestHead head;
  private final long deadlineNanos;
  private final StreamMemory memory;
  private final ConnectionGuard guard;
  private final CallStages stages = new CallStages();

  private RequestContext(
      RequestHead head, long deadlineNanos, StreamMemory memory, ConnectionGuard guard) {
    this.guard = guard;
    this.memory = memory;
    this.head = head;
    this.deadlineNanos = deadlineNanos;
  }

  /** The context of a request. */
  static RequestContext of(RequestHead head, Responder exchange, long deadlineNanos) {
    return new RequestContext(head, deadlineNanos, exchange.memory(), exchange.guard());
  }

  /** A context without a connection: for handlers that are called directly. */
  public static RequestContext of(String path, Map<String, String> metadata) {
    return of(path, metadata, new Peer("", null));
  }

  /** The same with a client. */
  public static RequestContext of(String path, Map<String, String> metadata, Peer peer) {
    return of(path, metadata, peer, HeapHolder.unlimited());
  }

  /** The same with a client that is charged to an account. */
  public static RequestContext of(
      String path, Map<String, String> metadata, Peer peer, HeapHolder holder) {
    Map<String, String> byName = new TreeMap<>();
    metadata.forEach((name, value) -> byName.put(name.toLowerCase(Locale.ROOT), value));
    return new RequestContext(
        new RequestHead(true, "POST", path, byName::get, peer.address(), peer.tls()),
        NO_DEADLINE,
        new StreamMemory(holder),
        ConnectionGuard.detached());
  }

  /** The path of the call, {@code /package.Service/Method}. */
  public String path() {
    return head.target();
  }

  /**
   * The first value of a metadata entry, for instance {@code token}; {@code name} is in lower case.
   */
  public @Nullable String metadata(String name) {
    return head.headers().first(name);
  }

  /** Whether the call has a deadline. */
  public boolean hasDeadline() {
    return deadlineNanos != NO_DEADLINE;
  }

  /** Whether the deadline has passed at {@code nowNanos}. */
  boolean isExpired(long nowNanos) {
    return hasDeadline() && nowNanos - deadlineNanos >= 0;
  }

  /** The client, as a holder of the heap. */
  public HeapHolder holder() {
    return memory.holder();
  }

  /**
   * An empty claim for a handler that may keep this context after the call was cancelled. The
   * context counts until the claim is closed, so that must happen in every case.
   */
  public HeapClaim claim(HeapUse use) {
    return memory.claim(use);
  }

  /** Other threads run the code of this call through it. */
  public ConnectionGuard guard() {
    return guard;
  }

  /** The error that ends this call after {@code failure}. Anything but a refusal is reported. */
  public EtcdException failed(Throwable failure, boolean unary) {
    Throwable cause = Failures.unwrap(failure);
    if (!(cause instanceof EtcdException || cause instanceof InvalidProtocolBufferException)) {
      guard.report(cause);
    }
    return GrpcResponses.statusOf(cause, unary);
  }

  /** Where the call spends its time. */
  public CallStages stages() {
    return stages;
  }

  /** The client. */
  public Peer peer() {
    return new Peer(head.peer(), head.tls());
  }
}
