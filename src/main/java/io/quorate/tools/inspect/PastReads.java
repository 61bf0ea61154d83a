package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import io.quorate.base.GoText;
import io.quorate.client.Interval;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.RevisionAtResponse;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Answers ranges at compacted revisions, and notes what the answers lack. For one thread. */
public final class PastReads {
  private static final int KEYS_NAMED_MAX = 20;

  private final Inspector inspector;
  private final Set<String> omissions = new LinkedHashSet<>();
  private long lostKeys;

  /**
   * @param inspector one {@linkplain Inspector#withUndo with undo}
   */
  public PastReads(Inspector inspector) {
    this.inspector = inspector;
  }

  /** What is missing according to {@code reach}, one line each. */
  public static List<String> omissions(Coverage reach) {
    return Stream.concat(
            reach.getGapsList().stream()
                .map(
                    gap ->
                        "the undo history has a gap from revision %d to %d"
                            .formatted(gap.getFirst(), gap.getLast())),
            reach.getExcludedList().stream()
                .map(prefix -> "the undo history excludes " + GoText.quote(prefix.toByteArray())))
        .toList();
  }

  /** What the answers so far lack, one line each. */
  public List<String> omissions() {
    Stream<String> more =
        Stream.of("nor were the values of %d more keys".formatted(lostKeys - KEYS_NAMED_MAX));
    return Stream.concat(omissions.stream(), more.filter(any -> lostKeys > KEYS_NAMED_MAX))
        .toList();
  }

  /**
   * The response of etcd before the compaction, without the values that were not kept. If only keys
   * are asked for, those of such values have nothing but their create revision.
   */
  public RangeResponse range(RangeRequest request) {
    boolean isNamesOnly = request.getKeysOnly() || request.getCountOnly();
    PastRequest.Builder asked =
        PastRequest.newBuilder().setKey(request.getKey()).setRangeEnd(request.getRangeEnd());
    asked
        .setRevision(request.getRevision())
        .setKeysOnly(isNamesOnly && request.getSortTarget() != RangeRequest.SortTarget.VALUE);
    RangeResponse.Builder response = RangeResponse.newBuilder();
    TreeSet<KeyValue> found = new TreeSet<>(order(request));
    inspector
        .past(asked.build())
        .forEach(
            page -> {
              omissions.addAll(omissions(page.getReach()));
              response
                  .setHeader(page.getHeader())
                  .setCount(response.getCount() + page.getPairsCount());
              for (KeyChange pair : page.getPairsList()) {
                if (pair.getLost() && needsVersions(request)) {
                  noteLost(pair.getKv());
                } else if (isWanted(pair.getKv(), request)
                    && found.add(known(pair))
                    && found.size() - 1 == request.getLimit()
                    && request.getLimit() > 0) {
                  found.pollLast();
                  response.setMore(true);
                }
              }
            });
    found.forEach(kv -> response.addKvs(isNamesOnly ? kv.toBuilder().clearValue().build() : kv));
    return response.build();
  }

  /** Whether the result depends on more than which keys existed, and since when. */
  private static boolean needsVersions(RangeRequest request) {
    RangeRequest.SortTarget target = request.getSortTarget();
    return !request.getCountOnly()
        && (!request.getKeysOnly()
            || request.getMinModRevision() > 0
            || request.getMaxModRevision() > 0
            || (target != RangeRequest.SortTarget.KEY && target != RangeRequest.SortTarget.CREATE));
  }

  /** A lost pair may stand for several versions, and describes only one of them. */
  private static KeyValue known(KeyChange pair) {
    return pair.getLost()
        ? pair.getKv().toBuilder().clearModRevision().clearVersion().clearLease().build()
        : pair.getKv();
  }

  private void noteLost(KeyValue kv) {
    if (++lostKeys <= KEYS_NAMED_MAX) {
      omissions.add("the value of " + GoText.quote(kv.getKey().toByteArray()) + " was not kept");
    }
  }

  private static boolean isWanted(KeyValue kv, RangeRequest request) {
    return !request.getCountOnly()
        && isWithin(kv.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            kv.getCreateRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean isWithin(long revision, long min, long max) {
    return revision >= min && (max == 0 || revision <= max);
  }

  private static Comparator<KeyValue> order(RangeRequest request) {
    Comparator<ByteString> bytes = ByteString.unsignedLexicographicalComparator();
    Comparator<KeyValue> byKey = Comparator.comparing(KeyValue::getKey, bytes);
    Comparator<KeyValue> order =
        switch (request.getSortTarget()) {
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
          case VALUE -> Comparator.comparing(KeyValue::getValue, bytes);
          default -> byKey;
        };
    return (request.getSortOrder() == RangeRequest.SortOrder.DESCEND ? order.reversed() : order)
        .thenComparing(byKey);
  }

  /** The excluded prefixes with some of {@code keys}, one line each. */
  public static List<String> exclusions(Inspector inspector, Interval keys) {
    RevisionAtResponse found;
    try {
      found = inspector.reach();
    } catch (BadPointException etcd) {
      return List.of();
    }
    if (!found.hasReach() || found.getReach().getFirstRevision() >= found.getCompactRevision()) {
      return List.of();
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
    Coverage reach = inspector.past(oldest).findFirst().orElseThrow().getReach();
    return omissions(reach.toBuilder().clearGaps().build());
  }

  /** How far back the history reaches, in sentences. */
  public static List<String> describeCoverage(Inspector inspector) {
    RevisionAtResponse found;
    try {
      found = inspector.reach();
    } catch (BadPointException etcd) {
      return List.of("The history ends at the last compaction.");
    }
    long first =
        found.hasReach()
            ? found.getReach().getFirstRevision()
            : Math.max(1, found.getCompactRevision());
    String time =
        found.getFirstUnixSeconds() == 0
            ? ""
            : ", and its times to " + TimeText.of(found.getFirstUnixSeconds());
    return Stream.concat(
            Stream.of("The history reaches back to revision " + first + time + "."),
            omissions(found.getReach()).stream().map(omission -> "Warning: " + omission + "."))
        .toList();
  }
}
