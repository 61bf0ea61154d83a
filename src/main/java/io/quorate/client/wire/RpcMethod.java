package io.quorate.client.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.List;

/**
 * A method of the gRPC API, and whether it may be retried.
 *
 * @param name the full name, such as {@code etcdserverpb.KV/Range}
 * @param responseParser parses its responses
 * @param idempotency whether a request may be sent again when its outcome is unknown
 * @param metadata the names and values of the headers of each call, in turn
 * @param <Q> the type of requests
 * @param <A> the type of responses
 */
public record RpcMethod<Q extends MessageLite, A extends MessageLite>(
    String name, Parser<A> responseParser, Idempotency idempotency, List<String> metadata) {

  /** What a second copy of a request would do, and which members may serve it. */
  public enum Idempotency {
    /** No further effect. Any ready member may serve it. */
    IDEMPOTENT,
    /**
     * No effect: it reads local data of the member. A member without a leader may serve it, too.
     */
    SERIALIZABLE,
    /**
     * No effect: it reads data about the member that responds. A learner or a member that is not
     * identified yet may serve it, too.
     */
    ANY_ENDPOINT,
    /**
     * No further effect: it logs in. A member that identifies itself only after a login may serve
     * it, too.
     */
    LOGIN,
    /** Possibly a second effect. */
    NOT_IDEMPOTENT
  }

  /** Creates a method that does not require a leader. */
  static <Q extends MessageLite, A extends MessageLite> RpcMethod<Q, A> of(
      String name, Idempotency idempotency, Parser<A> responseParser) {
    return new RpcMethod<>(name, responseParser, idempotency, List.of());
  }

  /** Returns a copy with another idempotency. */
  public RpcMethod<Q, A> with(Idempotency other) {
    return new RpcMethod<>(name, responseParser, other, metadata);
  }

  /** Returns a copy whose streams end when the member loses its leader. */
  RpcMethod<Q, A> requiringLeader() {
    return withMetadata("hasleader", "true");
  }

  /** Returns a copy with this metadata instead. */
  RpcMethod<Q, A> withMetadata(String key, String value) {
    return new RpcMethod<>(name, responseParser, idempotency, List.of(key, value));
  }

  /** Whether a lease, or somebody who waits for its end, may depend on a prompt call. */
  boolean isUrgent() {
    return idempotency == Idempotency.LOGIN
        || name.equals(RpcMethods.LEASE_KEEP_ALIVE.name())
        || name.equals(RpcMethods.LEASE_REVOKE.name());
  }

  A parse(byte[] message) throws InvalidProtocolBufferException {
    return responseParser.parseFrom(message);
  }
}
