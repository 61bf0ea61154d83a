package io.quorate.server.api.kv;

import static io.quorate.node.commands.ProtoBytes.string;

import io.quorate.core.mvcc.KeyHistory;
import io.quorate.core.mvcc.KeyListing;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.SpaceUsage;
import io.quorate.node.space.UsageScanner;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.PrefixUsage;
import io.quorate.proto.own.SearchResponse;
import io.quorate.proto.own.UsageResponse;
import java.util.Objects;

/** The responses of {@link InspectService}. */
final class InspectResponses {
  private InspectResponses() {}

  static ChildrenResponse children(
      ResponseHeader header, KeyListing.Page page, RevisionTimes times) {
    ChildrenResponse.Builder response = ChildrenResponse.newBuilder().setHeader(header);
    for (KeyListing.Item item : page.items()) {
      SizedPair pair = item.pair();
      Child.Builder child = Child.newBuilder();
      response.addChildren(
          pair == null ? child.setPrefix(string(item.name())) : child.setKey(summary(pair, times)));
    }
    return response.setNext(string(page.next())).build();
  }

  static SearchResponse search(ResponseHeader header, KeyListing.Page page, RevisionTimes times) {
    SearchResponse.Builder response = SearchResponse.newBuilder().setHeader(header);
    page.items()
        .forEach(item -> response.addKeys(summary(Objects.requireNonNull(item.pair()), times)));
    return response.setNext(string(page.next())).setScanned(page.scanned()).build();
  }

  static HistoryResponse history(
      ResponseHeader header, KeyHistory page, long compacted, RevisionTimes times) {
    HistoryResponse.Builder response = HistoryResponse.newBuilder().setHeader(header);
    for (SizedPair change : page.changes()) {
      response.addChanges(
          KeyChange.newBuilder()
              .setKv(KvResponses.message(change.kv()))
              .setDeleted(change.kv().isTombstone())
              .setUnixSeconds(times.secondsOf(change.kv().modRevision()))
              .setValueBytes(change.valueBytes()));
    }
    return response.setNext(page.next()).setCompactRevision(Math.max(0, compacted)).build();
  }

  static UsageResponse usage(ResponseHeader header, UsageScanner.Result result, int limit) {
    SpaceUsage usage = result.usage().first(limit);
    UsageResponse.Builder response = UsageResponse.newBuilder().setHeader(header);
    usage.groups().forEach(group -> response.addPrefixes(group(group)));
    usage.largest().forEach(pair -> response.addLargest(summary(pair)));
    return response
        .setTotal(group(usage.total()))
        .setOther(group(usage.other()))
        .setAgeMillis(result.ageMillis())
        .setScanMillis(result.scanMillis())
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

  private static KeySummary.Builder summary(SizedPair pair, RevisionTimes times) {
    return summary(pair).setUnixSeconds(times.secondsOf(pair.kv().modRevision()));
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
