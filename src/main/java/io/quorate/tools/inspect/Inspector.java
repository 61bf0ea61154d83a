package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.Bytes;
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
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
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
  /** The longest history first, and a busy member last. */
  private static final Comparator<RevisionAtResponse> LONGEST =
      Comparator.comparing((RevisionAtResponse it) -> !it.hasReach())
          .thenComparingLong(it -> it.getReach().getFirstRevision())
          .thenComparingInt(it -> it.getReach().getGapsCount());

  /** The longest history first; never empty. */
  private volatile List<Calls> members;

  private final boolean withUndo;

  /** Inspects through {@code channel}, whose time-out applies to each request. Never closes it. */
  public Inspector(GrpcChannel channel) {
    this(Calls.on(channel));
  }

  Inspector(Calls calls) {
    this(List.of(calls), false);
  }

  Inspector(List<Calls> members, boolean withUndo) {
    this.members = members;
    this.withUndo = withUndo;
  }

  /**
   * An inspector that also reads the undo history. A request goes to the member with the longest
   * one, and to further members while gaps, evictions or lost values affect it.
   *
   * @param members channels to single members, which are needed only after a compaction
   */
  public Inspector withUndo(Supplier<List<GrpcChannel>> members) {
    return withUndo(members, Duration.ZERO);
  }

  /** The same; a request that times out at a busy member is repeated for {@code busyMax}. */
  public Inspector withUndo(Supplier<List<GrpcChannel>> members, Duration busyMax) {
    return among(() -> members.get().stream().map(Calls::on).toList(), busyMax);
  }

  Inspector among(Supplier<List<Calls>> members, Duration busyMax) {
    Calls any = this.members.get(0);
    RevisionAtResponse own =
        callOr(
            any,
            RpcMethods.REVISION_AT,
            RevisionAtRequest.getDefaultInstance(),
            etcd -> RevisionAtResponse.getDefaultInstance());
    Map<Calls, CompletableFuture<Optional<RevisionAtResponse>>> asked = new LinkedHashMap<>();
    for (Calls calls : own.getCompactRevision() > 0 ? members.get() : List.<Calls>of()) {
      UndoMember member = new UndoMember(calls, busyMax);
      asked.put(member, member.describe());
    }
    Map<Calls, RevisionAtResponse> answers = new LinkedHashMap<>();
    asked.forEach((member, answer) -> answer.join().ifPresent(it -> answers.put(member, it)));
    RevisionAtResponse after =
        answers.isEmpty()
            ? own
            : callOr(
                any, RpcMethods.REVISION_AT, RevisionAtRequest.getDefaultInstance(), etcd -> own);
    Set<Long> ids = new HashSet<>();
    List<Calls> found =
        answers.entrySet().stream()
            .filter(each -> isOfSameCluster(own, each.getValue(), after))
            .sorted(Map.Entry.comparingByValue(LONGEST))
            .filter(each -> ids.add(each.getValue().getHeader().getMemberId()))
            .map(Map.Entry::getKey)
            .toList();
    return new Inspector(found.isEmpty() ? this.members : found, true);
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
    return pages(
        pastPage(request),
        last -> !last.getNext().isEmpty(),
        last -> pastPage(request.toBuilder().setKey(last.getNext()).build()));
  }

  private PastResponse pastPage(PastRequest request) {
    return read(
        member -> past(member, request),
        (page, member) -> lacks(page.getReach(), 0) || hasLost(page.getPairsList()),
        (a, b) -> PageMerge.past(a, b, request));
  }

  private static PastResponse past(Calls member, PastRequest request) {
    return callOr(
        member,
        RpcMethods.PAST,
        request,
        older -> {
          throw new ClientException.Compacted(
              EtcdError.COMPACTED.code(), EtcdError.COMPACTED.text(), 0);
        });
  }

  /** The deletions of some keys, newest first. */
  public Stream<Deletion> deletions(DeletionsRequest request) {
    Interval keys = new Interval(bytes(request.getKey()), bytes(request.getRangeEnd()));
    LongFunction<DeletionsResponse> page =
        from ->
            read(
                member ->
                    callOr(
                        member,
                        RpcMethods.DELETIONS,
                        request.toBuilder().setRevision(from).build(),
                        unsupported("the list of deletions")),
                (found, member) -> lacks(coverage(member, keys), found.getNext()),
                (a, b) -> PageMerge.of(a, b, request.getLimit()));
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

  /** The oldest revision that can be read, and its time. For the gaps, see {@link #coverage}. */
  public RevisionAtResponse reach() {
    return findRevision(0);
  }

  /**
   * What the whole history has of {@code keys}; the default instance for etcd. It omits members
   * that have failed, so ask after the listing that it is to describe.
   */
  public Coverage coverage(Interval keys) {
    return read(
        member -> coverage(member, keys),
        (reach, member) -> lacks(reach, 0),
        (a, b) -> PageMerge.coverage(a, b, a.getFirstRevision()));
  }

  private static Coverage coverage(Calls member, Interval keys) {
    RevisionAtRequest ask = RevisionAtRequest.newBuilder().setWithUndo(true).build();
    RevisionAtResponse found =
        callOr(
            member, RpcMethods.REVISION_AT, ask, etcd -> RevisionAtResponse.getDefaultInstance());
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
    try {
      return past(member, oldest).getReach();
    } catch (ClientException.Compacted expiredMeanwhile) {
      long first = member.call(RpcMethods.REVISION_AT, ask).getReach().getFirstRevision();
      return past(member, oldest.toBuilder().setRevision(first).build()).getReach();
    }
  }

  /** One page of one level of the key tree. */
  public ChildrenResponse children(ChildrenRequest request) {
    ChildrenRequest asked = request.toBuilder().setWithUndo(withUndo).build();
    return read(
        member ->
            callOr(member, RpcMethods.CHILDREN, asked, it -> KeyScan.children(this::range, it)),
        (page, member) -> lacks(coverage(member, Interval.prefix(bytes(asked.getPrefix()))), 0),
        (a, b) -> PageMerge.of(a, b, asked.getLimit()));
  }

  /** One page of the keys that contain some bytes. */
  public SearchResponse search(SearchRequest request) {
    SearchRequest asked = request.toBuilder().setWithUndo(withUndo).build();
    return read(
        member -> callOr(member, RpcMethods.SEARCH, asked, it -> KeyScan.search(this::range, it)),
        (page, member) -> lacks(coverage(member, Interval.prefix(bytes(asked.getPrefix()))), 0),
        (a, b) -> PageMerge.of(a, b, asked.getLimit()));
  }

  /** One page of the changes of a key, newest first. */
  public HistoryResponse history(HistoryRequest request) {
    return read(
        member -> history(member, request.toBuilder().setWithUndo(withUndo).build()),
        (page, member) -> lacks(page.getReach(), page.getNext()) || hasLost(page.getChangesList()),
        (a, b) -> PageMerge.history(a, b, request.getLimit()));
  }

  private static HistoryResponse history(Calls member, HistoryRequest request) {
    return callOr(member, RpcMethods.HISTORY, request, same -> HistoryWalk.page(member, same));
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
      return found.getRevision();
    }
    if (found.getInDoubt()) {
      throw new BadPointException(
          "the revision of time %s is unknown, because of a wrong clock or lost history;"
                  .formatted(TimeText.of(unixSeconds))
              + " give a revision instead, or use \"quorate ctl revert --backup\"");
    }
    long oldest =
        found.hasReach() ? found.getReach().getFirstRevision() : found.getCompactRevision();
    if (oldest <= 1 && (first == 2 || found.getHeader().getRevision() == 1)) {
      // The store was still empty.
      return 1;
    }
    if (found.getReach().getNeedsRoot()) {
      throw new BadPointException(
          "time %s precedes the last compaction, and compacted revisions need the root role"
              .formatted(TimeText.of(unixSeconds)));
    }
    if (first == 0) {
      throw new BadPointException("no revision has a time yet; give a revision instead");
    }
    throw new BadPointException(
        (first <= oldest + 1
                ? "time %s is compacted: the history begins at %s (revision %d); give a later time,"
                    + " or use \"quorate ctl revert --backup\""
                : "the revision of time %s is unknown: times begin at %s (revision %d); give a"
                    + " revision instead")
            .formatted(TimeText.of(unixSeconds), TimeText.of(found.getFirstUnixSeconds()), first));
  }

  private RevisionAtResponse findRevision(long unixSeconds) {
    return read(
        member -> findRevision(member, unixSeconds),
        (found, member) -> found.getInDoubt() && lacks(found.getReach(), 0),
        (a, b) -> b.getRevision() > 0 ? b : a);
  }

  private RevisionAtResponse findRevision(Calls member, long unixSeconds) {
    return callOr(
        member,
        RpcMethods.REVISION_AT,
        RevisionAtRequest.newBuilder().setUnixSeconds(unixSeconds).setWithUndo(withUndo).build(),
        request -> {
          throw new BadPointException(
              "revisions have no time: the member is etcd; give a revision instead");
        });
  }

  /**
   * The space under a prefix. A scan of a large store needs a channel with a long time-out.
   *
   * @throws ClientException.Refused with {@code UNIMPLEMENTED} if the member lacks the service
   */
  public UsageResponse usage(UsageRequest request) {
    return callOr(members.get(0), RpcMethods.USAGE, request, unsupported("usage"));
  }

  /**
   * The recent calls to the member that responds.
   *
   * @throws ClientException.Refused with {@code UNIMPLEMENTED} if the member lacks the service
   */
  public TopResponse top(TopRequest request) {
    return callOr(members.get(0), RpcMethods.TOP, request, unsupported("top"));
  }

  private RangeResponse range(RangeRequest request) {
    return members.get(0).call(RpcMethods.RANGE, request);
  }

  /** Merges the responses of the members in turn, while the result {@code needsMore}. */
  private <T> T read(
      Function<Calls, T> ask, BiPredicate<T, Calls> needsMore, BinaryOperator<T> merge) {
    T found = null;
    ClientException failure = null;
    List<Calls> up = new ArrayList<>(members);
    for (var rest = up.iterator(); rest.hasNext(); ) {
      Calls member = rest.next();
      try {
        found = found == null ? ask.apply(member) : merge.apply(found, ask.apply(member));
        if (!rest.hasNext() || !needsMore.test(found, member)) {
          break;
        }
      } catch (ClientException.Compacted e) {
        failure = failure == null ? e : failure;
      } catch (ClientException.Unavailable e) {
        failure = e;
        rest.remove();
      }
    }
    if (found == null || up.isEmpty()) {
      throw Objects.requireNonNull(failure);
    }
    // Later pages do not wait for a failed member, and no coverage claims what only it has.
    members = up;
    return found;
  }

  /** Whether another member may have more above {@code revision}. All exclude the same keys. */
  private static boolean lacks(Coverage reach, long revision) {
    return reach.getGapsList().stream().anyMatch(gap -> gap.getLast() > revision)
        || reach.getEvictionsList().stream().anyMatch(it -> it.getRevision() > revision);
  }

  private static boolean hasLost(List<KeyChange> changes) {
    return changes.stream().anyMatch(KeyChange::getLost);
  }

  private static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  /** Asks the service each time, since members differ during an upgrade or a migration. */
  private static <Q extends MessageLite, A extends MessageLite> A callOr(
      Calls calls, RpcMethod<Q, A> method, Q request, Function<Q, A> fallback) {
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
          Code.UNIMPLEMENTED, what + " is not available: the member is etcd");
    };
  }
}
