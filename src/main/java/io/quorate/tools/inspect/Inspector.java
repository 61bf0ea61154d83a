package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.DeletionsResponse;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PastResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The calls of {@code inspect.proto}, for Quorate and for etcd. Thread-safe. All methods block, and
 * fail with a {@link ClientException}; an interrupt cancels the call.
 *
 * <p>Where a member lacks the service, children, search and history are derived from ranges. The
 * work for one page is bounded either way, so any page may be short or empty and still have a
 * successor. Summaries from ranges have no value size (-1), and from etcd 3.7 no lease either.
 */
public final class Inspector {
  /** How long a member may take to say how far its history reaches. */
  private static final Duration CHOICE_MAX = Duration.ofSeconds(3);

  private static final long CLOCK_SKEW_SECONDS_MAX = 5;

  private final Calls calls;
  private final boolean withUndo;

  /** Inspects through {@code channel}, whose time-out applies to each request. Never closes it. */
  public Inspector(GrpcChannel channel) {
    this(Calls.on(channel));
  }

  Inspector(Calls calls) {
    this(calls, false);
  }

  private Inspector(Calls calls, boolean withUndo) {
    this.calls = calls;
    this.withUndo = withUndo;
  }

  /**
   * An inspector that also reads the undo history, of the member where that reaches furthest
   * without a gap.
   *
   * @param members channels to single members, which are needed only after a compaction
   */
  public Inspector withUndo(Supplier<List<GrpcChannel>> members) {
    RevisionAtRequest.Builder request = RevisionAtRequest.newBuilder();
    RevisionAtResponse own =
        callOr(
            RpcMethods.REVISION_AT,
            request.build(),
            etcd -> RevisionAtResponse.getDefaultInstance());
    Map<GrpcChannel, CompletableFuture<RevisionAtResponse>> answers = new LinkedHashMap<>();
    for (GrpcChannel member :
        own.getCompactRevision() > 0 ? members.get() : List.<GrpcChannel>of()) {
      answers.put(
          member,
          member
              .call(RpcMethods.REVISION_AT, request.setWithUndo(true).build(), answer -> answer)
              .exceptionally(failure -> own)
              .completeOnTimeout(own, CHOICE_MAX.toMillis(), TimeUnit.MILLISECONDS));
    }
    answers.values().forEach(CompletableFuture::join);
    RevisionAtResponse after =
        answers.isEmpty()
            ? own
            : callOr(RpcMethods.REVISION_AT, RevisionAtRequest.getDefaultInstance(), etcd -> own);
    Comparator<Coverage> furthest =
        Comparator.<Coverage>comparingLong(
                reach ->
                    reach.getGapsList().stream()
                        .mapToLong(Gap::getLast)
                        .max()
                        .orElse(reach.getFirstRevision()))
            .thenComparingLong(Coverage::getFirstRevision);
    return new Inspector(
        answers.entrySet().stream()
            .filter(each -> each.getValue().join().hasReach())
            .filter(each -> isOfSameCluster(own, each.getValue().join(), after))
            .min(Comparator.comparing(each -> each.getValue().join().getReach(), furthest))
            .map(each -> Calls.on(each.getKey()))
            .orElse(calls),
        true);
  }

  /**
   * Whether {@code answer} comes from the cluster that has responded {@code before} and {@code
   * after} it. An advertised URL such as localhost may lead to another cluster, which has the same
   * IDs if it was started with the same flags. But the three reads are linearizable.
   */
  public static boolean isOfSameCluster(
      RevisionAtResponse before, RevisionAtResponse answer, RevisionAtResponse after) {
    long revision = answer.getHeader().getRevision();
    return answer.getHeader().getClusterId() == before.getHeader().getClusterId()
        && before.getHeader().getRevision() <= revision
        && revision <= after.getHeader().getRevision()
        && before.getCompactRevision() <= answer.getCompactRevision()
        && answer.getCompactRevision() <= after.getCompactRevision();
  }

  /** The pages of the keys at a revision that may be compacted. Each is read when it is needed. */
  public Stream<PastResponse> past(PastRequest request) {
    Function<ByteString, PastResponse> page =
        from ->
            callOr(
                RpcMethods.PAST,
                request.toBuilder().setKey(from).build(),
                older -> {
                  throw new ClientException.Compacted(
                      EtcdError.COMPACTED.code(), EtcdError.COMPACTED.text(), 0);
                });
    return pages(
            page.apply(request.getKey()),
            last -> !last.getNext().isEmpty(),
            last -> page.apply(last.getNext()))
        .map(it -> it.hasReach() ? it.toBuilder().setReach(distinct(it.getReach())).build() : it);
  }

  /** The deletions of some keys, newest first. */
  public Stream<Deletion> deletions(DeletionsRequest request) {
    LongFunction<DeletionsResponse> page =
        from ->
            callOr(
                RpcMethods.DELETIONS,
                request.toBuilder().setRevision(from).build(),
                unsupported("the list of deletions"));
    return pages(
            page.apply(request.getRevision()),
            last -> last.getNext() > 0,
            last -> page.apply(last.getNext()))
        .flatMap(each -> each.getDeletionsList().stream());
  }

  /** The {@code first} page and its successors, each of which is read when it is needed. */
  public static <T> Stream<T> pages(T first, Predicate<T> hasNext, UnaryOperator<T> next) {
    return Stream.iterate(
            Optional.of(first), Optional::isPresent, last -> last.filter(hasNext).map(next))
        .map(Optional::orElseThrow);
  }

  /** Whether {@code revision} is compacted at a member that has an undo history. */
  public boolean isInUndoOnly(long revision) {
    try {
      return revision < reach().getCompactRevision();
    } catch (BadPointException etcd) {
      return false;
    }
  }

  /** The oldest revision that can be read, its time, and the gaps since. */
  public RevisionAtResponse reach() {
    return findRevision(0);
  }

  /** What the whole history has of {@code keys}; the default instance for etcd. */
  public Coverage coverage(Interval keys) {
    RevisionAtResponse found;
    try {
      found = reach();
    } catch (BadPointException etcd) {
      return Coverage.getDefaultInstance();
    }
    if (!found.hasReach() || found.getReach().getFirstRevision() >= found.getCompactRevision()) {
      return found.getReach();
    }
    // Only a client that may read the keys learns of their prefixes.
    PastRequest oldest =
        PastRequest.newBuilder()
            .setKey(ByteString.copyFrom(keys.key().unsafeArray()))
            .setRangeEnd(ByteString.copyFrom(keys.end().unsafeArray()))
            .setRevision(found.getReach().getFirstRevision())
            .setKeysOnly(true)
            .setLimit(1)
            .build();
    return past(oldest).findFirst().orElseThrow().getReach();
  }

  /** Without the exclusions that only repeat an eviction for older clients. */
  private static Coverage distinct(Coverage reach) {
    List<ByteString> excluded = new ArrayList<>(reach.getExcludedList());
    reach.getEvictionsList().forEach(eviction -> excluded.remove(eviction.getPrefix()));
    return reach.toBuilder().clearExcluded().addAllExcluded(excluded).build();
  }

  /** One page of one level of the key tree. */
  public ChildrenResponse children(ChildrenRequest request) {
    return callOr(
        RpcMethods.CHILDREN,
        request.toBuilder().setWithUndo(withUndo).build(),
        same -> KeyScan.children(this::range, same));
  }

  /** One page of the keys that contain some bytes. */
  public SearchResponse search(SearchRequest request) {
    return callOr(
        RpcMethods.SEARCH,
        request.toBuilder().setWithUndo(withUndo).build(),
        same -> KeyScan.search(this::range, same));
  }

  /** One page of the changes of a key, newest first. */
  public HistoryResponse history(HistoryRequest request) {
    HistoryResponse page =
        callOr(
            RpcMethods.HISTORY,
            request.toBuilder().setWithUndo(withUndo).build(),
            same -> HistoryWalk.page(calls, same));
    return page.hasReach() ? page.toBuilder().setReach(distinct(page.getReach())).build() : page;
  }

  /**
   * The time that {@code typed} names, in seconds since 1970; see {@link TimeText#parse}. A
   * relative time counts from the cluster's clock, since revisions have its times.
   *
   * @throws BadPointException if it is invalid, ambiguous or in the future
   */
  public long time(String typed, ZoneId zone) {
    Supplier<Instant> now = () -> Instant.ofEpochSecond(findRevision(0).getNowUnixSeconds());
    long time = TimeText.parse(typed, zone, now).getEpochSecond();
    long present = now.get().getEpochSecond();
    if (time > present) {
      throw new BadPointException(
          "time %s is in the future, since the cluster's clock shows %s; check the time zone"
              .formatted(TimeText.of(time), TimeText.of(present)));
    }
    return time;
  }

  /**
   * The revision of the store at the end of a second.
   *
   * @throws BadPointException if it is compacted or unknown
   */
  public long revisionAt(long unixSeconds) {
    RevisionAtResponse found = findRevision(unixSeconds);
    long first = found.getFirstRevision();
    if (found.getRevision() > 0) {
      checkLaterTimes(found);
      return found.getRevision();
    }
    if (found.getInDoubt()) {
      throw new BadPointException(
          "the revision of time %s is unknown, because of a wrong clock or a gap;"
                  .formatted(TimeText.of(unixSeconds))
              + " give a revision instead");
    }
    long oldest =
        found.hasReach() ? found.getReach().getFirstRevision() : found.getCompactRevision();
    if (oldest <= 1 && (first == 2 || found.getHeader().getRevision() == 1)) {
      // The store was still empty.
      return 1;
    }
    if (first == 0) {
      throw new BadPointException(
          "no revision has a time yet: times begin with the first write after all members have"
              + " been upgraded; give a revision instead");
    }
    throw new BadPointException(
        (first <= oldest + 1
                ? "time %s is compacted: the history begins at %s (revision %d); give a later time,"
                    + " or revert with --backup"
                : "the revision of time %s is unknown: times begin at %s (revision %d); give a"
                    + " revision instead")
            .formatted(TimeText.of(unixSeconds), TimeText.of(found.getFirstUnixSeconds()), first));
  }

  /** A member of 0.2.0 does not doubt times in the future, which may hide older revisions. */
  private void checkLaterTimes(RevisionAtResponse found) {
    long revision = found.getRevision();
    if (revision < found.getHeader().getRevision()
        && findRevision(found.getNowUnixSeconds() + CLOCK_SKEW_SECONDS_MAX).getRevision()
            == revision) {
      throw new BadPointException(
          "the revisions after %d have a time in the future, since a clock was ahead;"
                  .formatted(revision)
              + " give a revision instead");
    }
  }

  private RevisionAtResponse findRevision(long unixSeconds) {
    return callOr(
        RpcMethods.REVISION_AT,
        RevisionAtRequest.newBuilder().setUnixSeconds(unixSeconds).setWithUndo(withUndo).build(),
        request -> {
          throw new BadPointException(
              "revisions have no time: the member is etcd or an older release of Quorate; give a"
                  + " revision instead");
        });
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

  private RangeResponse range(RangeRequest request) {
    return calls.call(RpcMethods.RANGE, request);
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
