package io.quorate.server.api.kv;

import static io.quorate.node.commands.ProtoBytes.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.Ancestry;
import io.quorate.base.BytePattern;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.PageLimits;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.statemachine.AccessCheck;
import io.quorate.core.statemachine.AncestryTable;
import io.quorate.core.undo.DeletionPage;
import io.quorate.core.undo.PastListing;
import io.quorate.core.undo.PastRange;
import io.quorate.core.undo.UndoView;
import io.quorate.net.grpc.CallStages.Stage;
import io.quorate.net.grpc.pekko.Call;
import io.quorate.net.grpc.pekko.GrpcService;
import io.quorate.node.Node;
import io.quorate.node.ReadAccess;
import io.quorate.node.space.UsageScanner;
import io.quorate.platform.heap.CopyBudget;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.DeletionsResponse;
import io.quorate.proto.own.EraseRequest;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.Inspect;
import io.quorate.proto.own.InspectHandlerFactory;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PastResponse;
import io.quorate.proto.own.PurgeRequest;
import io.quorate.proto.own.PurgeResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Quorate's own service for looking into the store. Its listings have the rights and the memory
 * budget of ranges. Usage, Top, Purge and Erase need root, which {@code AccessInterceptor} checks.
 * So does the undo history, since permissions may have changed since its values were current.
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

  private static final BytePattern ANY = new BytePattern(Bytes.EMPTY, false);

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
        view -> {
          KeyListing.Page page = listing.children(view, separator);
          InspectResponses responses = responses(view, InspectResponses.revisions(page));
          Optional<BytePattern> levels = Optional.of(new BytePattern(separator, false));
          return listing.withDeleted() && request.getWithUndo()
              ? withUndo(
                  view,
                  undo ->
                      responses.children(PastListing.withDeleted(listing, page, ANY, levels, undo)))
              : now(responses.children(page));
        });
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
    BytePattern part = new BytePattern(bytes(request.getPart()), request.getIgnoreCase());
    return read(
        KeyRange.prefix(listing.prefix()),
        view -> {
          KeyListing.Page page = listing.search(view, listing.rest(), part);
          InspectResponses responses = responses(view, InspectResponses.revisions(page));
          return listing.withDeleted() && request.getWithUndo()
              ? withUndo(
                  view,
                  undo ->
                      responses.search(
                          PastListing.withDeleted(listing, page, part, Optional.empty(), undo)))
              : now(responses.search(page));
        });
  }

  @Override
  public CompletionStage<HistoryResponse> history(HistoryRequest request) {
    KeyRange keys = keys(request.getKey(), ByteString.EMPTY);
    PageLimits limits = page(request.getLimit());
    boolean withValues = !request.getKeysOnly();
    return read(
        keys,
        view -> {
          long at = revision(request.getRevision(), view);
          long stored = request.getWithUndo() ? Math.max(at, view.compacted()) : at;
          KeyHistory page = KeyHistory.read(view, keys.from(), stored, withValues, limits);
          InspectResponses responses =
              responses(view, page.changes().stream().map(change -> change.kv().modRevision()));
          if (!request.getWithUndo() || page.next() != 0 || view.compacted() <= 0) {
            return now(responses.history(page).build());
          }
          return withUndo(
              view,
              page.changes(),
              undo -> {
                KeyHistory all =
                    PastListing.history(keys.from(), at, withValues, limits, page, undo);
                return responses.history(all, undo, keys);
              });
        });
  }

  @Override
  public CompletionStage<PastResponse> past(PastRequest request) {
    KeyRange keys = keys(request.getKey(), request.getRangeEnd());
    return read(
        keys,
        view -> {
          long at = revision(request.getRevision(), view);
          if (at < view.compacted() && needsRoot(view)) {
            throw new EtcdException(
                EtcdError.Code.PERMISSION_DENIED,
                EtcdError.PERMISSION_DENIED.text() + ": compacted revisions need the root role");
          }
          PastRange range =
              new PastRange(
                  keys,
                  bytes(request.getPart()),
                  at,
                  !request.getKeysOnly(),
                  page(request.getLimit()));
          PastRange.Page page = range.begin(view);
          InspectResponses responses = responses(view, Stream.empty());
          return at >= view.compacted()
              ? now(responses.past(page).build())
              : withUndo(
                  view,
                  page.pairs(),
                  undo ->
                      responses
                          .past(range.complete(page, undo))
                          .setReach(InspectResponses.reach(undo, at, keys))
                          .build());
        });
  }

  @Override
  public CompletionStage<DeletionsResponse> deletions(DeletionsRequest request) {
    KeyRange keys = keys(request.getKey(), request.getRangeEnd());
    PageLimits limits = page(request.getLimit());
    Predicate<Bytes> withValue =
        under(request.getValuesPrefix()).and(under(request.getNoValuesPrefix()).negate());
    return read(
        keys,
        view -> {
          long at = Math.min(revision(request.getRevision(), view), view.revision());
          if (at > view.compacted()) {
            DeletionPage page = DeletionPage.of(view, keys, at, limits, withValue);
            return now(
                responses(
                        view,
                        page.items().stream()
                            .flatMap(it -> Stream.of(it.revision(), it.modified())))
                    .deletions(page));
          }
          InspectResponses responses = responses(view, Stream.empty());
          return withUndo(
              view,
              List.of(),
              undo -> responses.deletions(DeletionPage.of(undo, keys, at, limits, withValue)));
        });
  }

  @Override
  public CompletionStage<PurgeResponse> purge(PurgeRequest request) {
    return purge(node.undo()::purge);
  }

  private CompletionStage<PurgeResponse> purge(LongFunction<CompletionStage<Long>> upTo) {
    return read(
        node.readAccess(call.context().holder()),
        view -> {
          PurgeResponse.Builder response =
              PurgeResponse.newBuilder().setHeader(header(view.revision()));
          return upTo.apply(view.compacted()).thenApply(size -> response.setBytes(size).build());
        });
  }

  @Override
  public CompletionStage<PurgeResponse> erase(EraseRequest request) {
    KeyRange keys = keys(request.getKey(), request.getRangeEnd());
    return purge(compacted -> node.undo().erase(compacted, keys));
  }

  @Override
  public CompletionStage<RevisionAtResponse> revisionAt(RevisionAtRequest request) {
    return read(
        node.readAccess(call.context().holder()),
        view -> {
          long now = node.cluster().capabilities().unixSeconds();
          List<TimeMark> marks = new RevisionTimes(view).marksAround(request.getUnixSeconds());
          InspectResponses responses = responses(view, Stream.empty());
          Ancestry ancestry = AncestryTable.read(view);
          Function<UndoView, RevisionAtResponse> search =
              undo -> {
                RevisionAtResponse found = responses.revisionAt(request, now, marks, undo);
                return ancestry.mayLack(request.getUnixSeconds(), found.getRevision())
                    ? found.toBuilder().clearRevision().setInDoubt(true).build()
                    : found;
              };
          return request.getWithUndo()
              ? withUndo(view, search)
              : now(search.apply(new UndoView(List.of(), view.compacted(), List.of())));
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
        .thenCompose(result -> {
          // The role may have been revoked, and keys written, during the scan.
          shared.authenticator().requester(call.context()).checkRoot(node.state().auth());
          ResponseHeader header = header(result.usage().revision());
          return send(InspectResponses.usage(header, result, limit, node.quota().flood()));
        });
  }

  @Override
  public CompletionStage<TopResponse> top(TopRequest request) {
    int limit = limit(request.getLimit(), 0, Integer.MAX_VALUE);
    return send(top.apply(limit).setHeader(header(node.revision())).build());
  }

  /** Responds with a linearizable read, if the client may read all of {@code keys}. */
  private <T extends Message> CompletionStage<T> read(
      KeyRange keys, Function<StoreView, CompletionStage<T>> read) {
    return read(
        node.readAccess(call.context().holder())
            .subjectTo(shared.authenticator().permission(call.context(), KvOp.Range.of(keys))),
        read);
  }

  private <T extends Message> CompletionStage<T> read(
      ReadAccess access, Function<StoreView, CompletionStage<T>> read) {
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
              KvReply<T> reply = new KvReply<>(call);
              return access
                  .read(view -> read.apply(view).thenApply(response -> reserved(response, reply)))
                  .thenCompose(Supplier::get);
            },
            access.readerPool());
  }

  private <T extends Message> CompletionStage<T> send(T response) {
    return reserved(response, new KvReply<T>(call)).get();
  }

  /** Reserves {@code response} and its encoding; returns what sends it. */
  private static <T extends Message> Supplier<CompletionStage<T>> reserved(
      T response, KvReply<T> reply) {
    HeapClaim reservation = reply.claim();
    reservation.reserve(2 * Heap.sizeOf(response.getSerializedSize()));
    return () -> {
      reply.send(response, reservation);
      return reply.stage();
    };
  }

  /**
   * {@link #withUndo(StoreView, Function)} for a read of values, which keeps {@code pairs} while it
   * waits.
   */
  private <T> CompletionStage<T> withUndo(
      StoreView view, List<SizedPair> pairs, Function<UndoView, T> rest) {
    HeapClaim kept = call.context().holder().claim(HeapUse.RESPONSES);
    kept.reserve(pairs.stream().mapToLong(pair -> pair.kv().heapBytes()).sum());
    Function<UndoView, T> withRoom =
        undo -> {
          // A block of the history tells the size of its values only once it is inflated.
          try (CopyBudget.Room room = CopyBudget.OF_PROCESS.open()) {
            room.fit(Math.clamp(shared.requestBytesMax(), 0, Integer.MAX_VALUE));
            return rest.apply(undo);
          }
        };
    return now(view)
        .thenCompose(open -> withUndo(open, withRoom))
        .whenComplete((_, _) -> kept.close());
  }

  /** Completes a read after {@code view} is closed, so {@code rest} must not use that. */
  private <T> CompletionStage<T> withUndo(StoreView view, Function<UndoView, T> rest) {
    return needsRoot(view)
        ? now(rest.apply(new UndoView(List.of(), view.compacted(), List.of())))
        : node.undo().read(view.compacted(), rest);
  }

  private boolean needsRoot(StoreView view) {
    if (view.compacted() <= 0 || !shared.authenticator().isOn()) {
      return false;
    }
    AccessCheck access = shared.authenticator().access(call.context());
    return !access.auth().isRoot(access.client());
  }

  private static <T> CompletionStage<T> now(T response) {
    return CompletableFuture.completedFuture(response);
  }

  private InspectResponses responses(StoreView view, Stream<Long> revisions) {
    return new InspectResponses(
        header(view.revision()), view, revisions, node.undo(), needsRoot(view));
  }

  /** Matches no key if {@code prefix} is empty. */
  private static Predicate<Bytes> under(ByteString prefix) {
    Bytes start = bytes(prefix);
    return key -> !start.isEmpty() && key.startsWith(start);
  }

  private static long revision(long requested, StoreView view) {
    return requested > 0 ? requested : view.revision();
  }

  private static KeyRange keys(ByteString key, ByteString end) {
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
    return KeyRange.ofRequest(bytes(key), bytes(end));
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
