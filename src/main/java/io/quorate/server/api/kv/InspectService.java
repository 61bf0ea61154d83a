package io.quorate.server.api.kv;

import static io.quorate.node.commands.ProtoBytes.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.StoreView;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import io.quorate.node.space.UsageScanner;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.Inspect;
import io.quorate.proto.own.InspectHandlerFactory;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Quorate's own service for looking into the store. Its listings have the rights and the memory
 * budget of ranges. Usage and Top need root, which {@code AccessInterceptor} checks.
 */
public final class InspectService implements Inspect {
  private static final int PAGE_ITEMS_DEFAULT = 1000;
  private static final int PAGE_ITEMS_MAX = 10_000;
  private static final long PAGE_BYTES_MAX = 1L << 20;

  /** A page reads at most 65,536 rows. */
  private static final long PAGE_WORK_MAX = 16L << 20;

  private static final int USAGE_ITEMS_DEFAULT = 20;
  private static final int USAGE_DEPTH_MAX = 16;
  private static final Bytes SEPARATOR_DEFAULT = Bytes.utf8("/");

  private final KvService.Shared shared;
  private final Node node;
  private final IntFunction<TopResponse.Builder> top;
  private final Call call;

  private InspectService(KvService.Shared shared, IntFunction<TopResponse.Builder> top, Call call) {
    this.shared = shared;
    this.node = shared.node();
    this.top = top;
    this.call = call;
  }

  /**
   * The service of a member.
   *
   * @param top the recent calls, for a limit that is 0 for the default
   */
  public static GrpcService<Inspect> of(
      KvService.Shared shared, IntFunction<TopResponse.Builder> top) {
    return new GrpcService<Inspect>(
            Inspect.description,
            InspectHandlerFactory::partial,
            call -> new InspectService(shared, top, call))
        .waitingIn("Usage");
  }

  @Override
  public CompletionStage<ChildrenResponse> children(ChildrenRequest request) {
    KeyListing listing =
        listing(
            request.getPrefix(),
            request.getFrom(),
            request.getRevision(),
            request.getWithDeleted(),
            request.getLimit());
    Bytes separator = separator(request.getSeparator());
    return read(
        KeyRange.prefix(listing.prefix()),
        view ->
            InspectResponses.children(
                header(view.revision()),
                listing.children(view, separator),
                new RevisionTimes(view)));
  }

  @Override
  public CompletionStage<SearchResponse> search(SearchRequest request) {
    KeyListing listing =
        listing(
            request.getPrefix(),
            request.getFrom(),
            request.getRevision(),
            request.getWithDeleted(),
            request.getLimit());
    Bytes part = bytes(request.getPart());
    boolean ignoresCase = request.getIgnoreCase();
    return read(
        KeyRange.prefix(listing.prefix()),
        view ->
            InspectResponses.search(
                header(view.revision()),
                listing.search(view, part, ignoresCase),
                new RevisionTimes(view)));
  }

  @Override
  public CompletionStage<HistoryResponse> history(HistoryRequest request) {
    Bytes key = bytes(request.getKey());
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
    PageLimits limits = page(request.getLimit());
    return read(
        KeyRange.single(key),
        view ->
            InspectResponses.history(
                header(view.revision()),
                KeyHistory.read(view, key, request.getRevision(), !request.getKeysOnly(), limits),
                view.compacted(),
                new RevisionTimes(view)));
  }

  @Override
  public CompletionStage<RevisionAtResponse> revisionAt(RevisionAtRequest request) {
    return read(
        node.readAccess(call.context().holder()),
        view -> {
          RevisionTimes times = new RevisionTimes(view);
          return RevisionAtResponse.newBuilder()
              .setHeader(header(view.revision()))
              .setRevision(times.lastAt(request.getUnixSeconds()))
              .setFirstRevision(times.firstKnown())
              .setFirstUnixSeconds(times.secondsOf(times.firstKnown()))
              .setCompactRevision(Math.max(0, view.compacted()))
              .setNowUnixSeconds(node.cluster().capabilities().unixSeconds())
              .build();
        });
  }

  @Override
  public CompletionStage<UsageResponse> usage(UsageRequest request) {
    SpaceUsage.Query query =
        new SpaceUsage.Query(
            bytes(request.getPrefix()),
            separator(request.getSeparator()),
            limit(request.getDepth(), 1, USAGE_DEPTH_MAX));
    int limit = limit(request.getLimit(), USAGE_ITEMS_DEFAULT, UsageScanner.ITEMS_MAX);
    call.context().stages().enter(Stage.READING);
    return node.usage()
        .usage(query, request.getMaxAgeMillis(), call::isDone)
        .thenCompose(
            result -> {
              // The role may have been revoked, and keys written, during the scan.
              shared.authenticator().requester(call.context()).checkRoot(node.state().auth());
              return send(InspectResponses.usage(header(result.usage().revision()), result, limit));
            });
  }

  @Override
  public CompletionStage<TopResponse> top(TopRequest request) {
    int limit = limit(request.getLimit(), 0, Integer.MAX_VALUE);
    return send(top.apply(limit).setHeader(header(node.revision())).build());
  }

  /** Responds with a linearizable read, if the client may read all of {@code keys}. */
  private <T extends Message> CompletionStage<T> read(KeyRange keys, Function<StoreView, T> read) {
    return read(
        node.readAccess(call.context().holder())
            .subjectTo(shared.authenticator().permission(call.context(), KvOp.Range.of(keys))),
        read);
  }

  private <T extends Message> CompletionStage<T> read(
      ReadAccess access, Function<StoreView, T> read) {
    call.context().stages().enter(Stage.READ_INDEX);
    return access
        .requests()
        .readIndex()
        .thenComposeAsync(
            confirmed -> {
              if (call.isDone()) {
                throw EtcdError.CANCELED.exception();
              }
              call.context().stages().enter(Stage.READING);
              return send(access.read(read));
            },
            access.readerPool());
  }

  private <T extends Message> CompletionStage<T> send(T response) {
    KvReply<T> reply = new KvReply<>(call);
    HeapClaim reservation = reply.claim();
    reservation.reserve(Heap.sizeOf(response.getSerializedSize()));
    reply.send(response, reservation);
    return reply.stage();
  }

  private ResponseHeader header(long revision) {
    return ResponseHeaderCodec.message(node, revision);
  }

  private static KeyListing listing(
      ByteString prefix, ByteString from, long revision, boolean withDeleted, long limit) {
    return new KeyListing(bytes(prefix), bytes(from), revision, withDeleted, page(limit));
  }

  private static PageLimits page(long limit) {
    return new PageLimits(
        limit(limit, PAGE_ITEMS_DEFAULT, PAGE_ITEMS_MAX), PAGE_BYTES_MAX, PAGE_WORK_MAX);
  }

  private static int limit(long requested, int byDefault, int max) {
    return requested <= 0 ? byDefault : (int) Math.min(requested, max);
  }

  private static Bytes separator(ByteString requested) {
    return requested.isEmpty() ? SEPARATOR_DEFAULT : bytes(requested);
  }
}
