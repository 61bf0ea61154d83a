package io.quorate.server.api.kv;

import static io.quorate.node.commands.ProtoBytes.string;

import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.undo.DeletionPage;
import io.quorate.core.undo.PastRange;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.TimeSearch;
import io.quorate.core.undo.UndoView;
import io.quorate.node.space.Flood;
import io.quorate.node.space.UsageScanner;
import io.quorate.node.undo.UndoHistory;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.DeletionsResponse;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.PastResponse;
import io.quorate.proto.own.PrefixUsage;
import io.quorate.proto.own.ResourceFlood;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.UsageResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The responses of {@link InspectService}. An instance outlives the view that it was made from. */
final class InspectResponses {
  private final ResponseHeader header;
  private final long compacted;
  private final Map<Long, Long> times = new HashMap<>();
  private final UndoHistory history;
  private final boolean needsRoot;
  private @Nullable UndoView outline;

  /**
   * @param revisions those that were read from {@code view}, whose times are needed
   * @param needsRoot whether the client may not read the undo history
   */
  InspectResponses(
      ResponseHeader header,
      StoreView view,
      Stream<Long> revisions,
      UndoHistory history,
      boolean needsRoot) {
    this.needsRoot = needsRoot;
    this.header = header;
    this.compacted = Math.max(0, view.compacted());
    this.history = history;
    RevisionTimes stored = new RevisionTimes(view);
    revisions
        .filter(revision -> revision >= compacted)
        .forEach(revision -> times.computeIfAbsent(revision, stored::secondsOf));
  }

  static Stream<Long> revisions(KeyListing.Page page) {
    return page.items().stream()
        .flatMap(item -> Stream.ofNullable(item.pair()))
        .map(pair -> pair.kv().modRevision());
  }

  private long secondsOf(long revision) {
    if (outline == null) {
      outline = history.outline(compacted);
    }
    return times.computeIfAbsent(revision, outline::secondsOf);
  }

  ChildrenResponse children(KeyListing.Page page) {
    ChildrenResponse.Builder response = ChildrenResponse.newBuilder().setHeader(header);
    for (KeyListing.Item item : page.items()) {
      SizedPair pair = item.pair();
      Child.Builder child = Child.newBuilder();
      response.addChildren(
          pair == null ? child.setPrefix(string(item.name())) : child.setKey(dated(pair)));
    }
    return response.setNext(string(page.next())).build();
  }

  SearchResponse search(KeyListing.Page page) {
    SearchResponse.Builder response = SearchResponse.newBuilder().setHeader(header);
    page.items().forEach(item -> response.addKeys(dated(Objects.requireNonNull(item.pair()))));
    return response.setNext(string(page.next())).setScanned(page.scanned()).build();
  }

  HistoryResponse history(KeyHistory page, UndoView undo, KeyRange key) {
    return history(page).setReach(reach(undo, 0, key).setNeedsRoot(needsRoot)).build();
  }

  HistoryResponse.Builder history(KeyHistory page) {
    HistoryResponse.Builder response = HistoryResponse.newBuilder().setHeader(header);
    for (SizedPair pair : page.changes()) {
      response.addChanges(change(pair).setUnixSeconds(secondsOf(pair.kv().modRevision())));
    }
    return response.setNext(page.next()).setCompactRevision(compacted);
  }

  PastResponse.Builder past(PastRange.Page page) {
    PastResponse.Builder response = PastResponse.newBuilder().setHeader(header);
    page.pairs().forEach(pair -> response.addPairs(change(pair)));
    return response.setNext(string(page.next()));
  }

  private static KeyChange.Builder change(SizedPair pair) {
    return KeyChange.newBuilder()
        .setKv(KvResponses.message(pair.kv()))
        .setDeleted(pair.kv().isTombstone())
        .setLost(pair.valueBytes() == Retired.LOST)
        .setValueBytes(pair.valueBytes());
  }

  DeletionsResponse deletions(DeletionPage page) {
    DeletionsResponse.Builder response = DeletionsResponse.newBuilder().setHeader(header);
    for (DeletionPage.Item item : page.items()) {
      Deletion.Builder deletion =
          Deletion.newBuilder()
              .setRevision(item.revision())
              .setUnixSeconds(secondsOf(item.revision()))
              .setPrefix(string(item.prefix()))
              .setKeys(item.keyCount())
              .setCreateRevision(item.created())
              .setModRevision(item.modified());
      if (item.keyCount() > 1) {
        item.names().forEach(name -> deletion.addNames(string(name)));
      }
      response.addDeletions(
          item.last() == null
              ? deletion
              : deletion.setLast(change(item.last()).setUnixSeconds(secondsOf(item.modified()))));
    }
    return response.setNext(page.next()).build();
  }

  RevisionAtResponse revisionAt(
      RevisionAtRequest request, long now, List<TimeMark> stored, UndoView undo) {
    TimeSearch search = new TimeSearch(request.getUnixSeconds(), now);
    undo.forEachMark(search::add);
    stored.forEach(search::add);
    RevisionAtResponse.Builder response = RevisionAtResponse.newBuilder().setHeader(header);
    if (request.getWithUndo()) {
      response.setReach(reach(undo, 0).setNeedsRoot(needsRoot));
    }
    return response
        .setRevision(search.revision(header.getRevision()))
        .setInDoubt(search.isInDoubt())
        .setFirstRevision(search.first().revision())
        .setFirstUnixSeconds(search.first().unixSeconds())
        .setCompactRevision(compacted)
        .setNowUnixSeconds(now)
        .build();
  }

  /** What is missing of the changes of {@code keys} above {@code revision}. */
  static Coverage.Builder reach(UndoView undo, long revision, KeyRange keys) {
    Coverage.Builder reach = reach(undo, revision);
    undo.excludedAfter(revision, keys).forEach(prefix -> reach.addExcluded(string(prefix)));
    undo.evictedAfter(revision, keys)
        .forEach((prefix, last) ->
            reach
                .addEvictionsBuilder()
                .setPrefix(string(prefix))
                .setRevision(last.revision())
                .setUnixSeconds(undo.secondsOf(last.revision()))
                .setDeletionRevision(last.deletion()));
    return reach;
  }

  private static Coverage.Builder reach(UndoView undo, long revision) {
    Coverage.Builder reach = Coverage.newBuilder().setFirstRevision(undo.firstRevision());
    reach.setHasLeases(undo.hasLeasesAt(revision));
    undo.gapsAfter(revision)
        .forEach(gap -> reach.addGaps(Gap.newBuilder().setFirst(gap.first()).setLast(gap.last())));
    return reach;
  }

  static UsageResponse usage(
      ResponseHeader header, UsageScanner.Result result, int limit, Optional<Flood> flood) {
    SpaceUsage usage = result.usage().first(limit);
    UsageResponse.Builder response = UsageResponse.newBuilder().setHeader(header);
    usage.groups().forEach(group -> response.addPrefixes(group(group)));
    usage.largest().forEach(pair -> response.addLargest(summary(pair)));
    flood.map(InspectResponses::flood).ifPresent(response::setFlood);
    return response
        .setTotal(group(usage.total()))
        .setOther(group(usage.other()))
        .setAgeMillis(result.ageMillis())
        .setScanMillis(result.scanMillis())
        .build();
  }

  private static ResourceFlood flood(Flood flood) {
    return ResourceFlood.newBuilder()
        .setResource(flood.resource())
        .setPrefix(string(flood.prefix()))
        .setSizeBytes(flood.bytes())
        .setClosed(flood.isClosed())
        .setClosesInSeconds(flood.closesInSeconds().orElse(-1))
        .build();
  }

  private static PrefixUsage group(SpaceUsage.Group group) {
    return PrefixUsage.newBuilder()
        .setPrefix(string(group.prefix()))
        .setKeys(group.keys())
        .setLiveBytes(group.liveBytes())
        .setHistoryBytes(group.historyBytes())
        .build();
  }

  private KeySummary.Builder dated(SizedPair pair) {
    return summary(pair).setUnixSeconds(secondsOf(pair.kv().modRevision()));
  }

  private static KeySummary.Builder summary(SizedPair pair) {
    MvccKeyValue kv = pair.kv();
    return KeySummary.newBuilder()
        .setKey(string(kv.key()))
        .setCreateRevision(kv.createRevision())
        .setModRevision(kv.modRevision())
        .setVersion(kv.version())
        .setLease(kv.lease())
        .setValueBytes(pair.valueBytes())
        .setDeleted(kv.isTombstone());
  }
}
