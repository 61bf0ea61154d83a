package io.quorate.tools.inspect;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import java.util.function.Function;

/**
 * The calls of {@code inspect.proto}, for Quorate and for etcd. Thread-safe. All methods block, and
 * fail with a {@link ClientException}; an interrupt cancels the call.
 *
 * <p>Where a member lacks the service, children, search and history are derived from ranges. The
 * work for one page is bounded either way, so any page may be short or empty and still have a
 * successor. Summaries from ranges have no value size (-1), and from etcd 3.7 no lease either.
 */
public final class Inspector {
  private final Calls calls;

  /** Inspects through {@code channel}, whose time-out applies to each request. Never closes it. */
  public Inspector(GrpcChannel channel) {
    this(Calls.on(channel));
  }

  Inspector(Calls calls) {
    this.calls = calls;
  }

  /** One page of one level of the key tree. */
  public ChildrenResponse children(ChildrenRequest request) {
    return callOr(RpcMethods.CHILDREN, request, same -> KeyScan.children(calls, same));
  }

  /** One page of the keys that contain some bytes. */
  public SearchResponse search(SearchRequest request) {
    return callOr(RpcMethods.SEARCH, request, same -> KeyScan.search(calls, same));
  }

  /** One page of the changes of a key, newest first. */
  public HistoryResponse history(HistoryRequest request) {
    return callOr(RpcMethods.HISTORY, request, same -> HistoryWalk.page(calls, same));
  }

  /**
   * The space under a prefix. A scan of a large store needs a channel with a long time-out.
   *
   * @throws ClientException.Refused with {@code UNIMPLEMENTED} if the member lacks the service
   */
  public UsageResponse usage(UsageRequest request) {
    return callOr(RpcMethods.USAGE, request, unsupported("usage"));
  }

  /**
   * The recent calls to the member that responds.
   *
   * @throws ClientException.Refused with {@code UNIMPLEMENTED} if the member lacks the service
   */
  public TopResponse top(TopRequest request) {
    return callOr(RpcMethods.TOP, request, unsupported("top"));
  }

  /** Asks the service each time, since members differ during an upgrade or a migration. */
  private <Q extends MessageLite, A extends MessageLite> A callOr(
      RpcMethod<Q, A> method, Q request, Function<Q, A> fallback) {
    try {
      return calls.call(method, request);
    } catch (ClientException.Refused e) {
      if (e.code() != Code.UNIMPLEMENTED) {
        throw e;
      }
      return fallback.apply(request);
    }
  }

  private static <Q, A> Function<Q, A> unsupported(String what) {
    return request -> {
      throw new ClientException.Refused(
          Code.UNIMPLEMENTED,
          what + " is not available: the member is etcd or an older release of Quorate");
    };
  }
}
