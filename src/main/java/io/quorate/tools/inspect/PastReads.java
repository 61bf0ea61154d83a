package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.GoText;
import io.quorate.base.Plural;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Eviction;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.RevisionAtResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Answers ranges at compacted revisions, and notes what the answers lack. For one thread. */
public final class PastReads {
  private static final int KEYS_NAMED_MAX = 20;
  private static final int EVICTIONS_NAMED_MAX = 5;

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
    List<String> lines = new ArrayList<>();
    for (Gap gap : reach.getGapsList()) {
      lines.add(
          "the undo history has a gap from revision %d to %d"
              .formatted(gap.getFirst(), gap.getLast()));
    }
    if (reach.getNeedsRoot()) {
      lines.add("compacted revisions need the root role");
    }
    for (ByteString prefix : reach.getExcludedList()) {
      lines.add("the undo history excludes " + GoText.quote(prefix.toByteArray()));
    }
    evictions(reach).forEach(each -> lines.add("the undo history is shorter for " + each));
    return lines;
  }

  /** {@code all} with only the {@code relevant} prefixes that may lack keys without a trace. */
  public static Coverage narrow(Coverage all, Predicate<Bytes> relevant) {
    Predicate<ByteString> test = prefix -> relevant.test(Bytes.wrap(prefix.toByteArray()));
    Coverage.Builder found = all.toBuilder().clearExcluded().clearEvictions();
    all.getExcludedList().stream().filter(test).forEach(found::addExcluded);
    all.getEvictionsList().stream()
        .filter(it -> it.getDeletionRevision() > 0 && test.test(it.getPrefix()))
        .forEach(found::addEvictions);
    return found.build();
  }

  /** The prefixes whose history is shortest, each with its beginning, and how many others. */
  public static List<String> evictions(Coverage reach) {
    int more = reach.getEvictionsCount() - EVICTIONS_NAMED_MAX;
    return Stream.concat(
            reach.getEvictionsList().stream()
                .sorted(Comparator.comparingLong(Eviction::getRevision).reversed())
                .limit(EVICTIONS_NAMED_MAX)
                .map(PastReads::describe),
            Stream.of(Plural.of(more, "more prefix", "more prefixes")).filter(any -> more > 0))
        .toList();
  }

  private static String describe(Eviction eviction) {
    long time = eviction.getUnixSeconds();
    String start = time == 0 ? "revision " + eviction.getRevision() : TimeText.of(time);
    return GoText.quote(eviction.getPrefix().toByteArray()) + " (since " + start + ")";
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
        .forEach(page -> {
          omissions.addAll(omissions(narrow(page.getReach(), any -> true)));
          response.setHeader(page.getHeader()).setCount(response.getCount() + page.getPairsCount());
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
      omissions.add(
          "the value of "
              + GoText.quote(kv.getKey().toByteArray())
              + " was not kept, or was erased");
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

  /** How far back the history of {@code keys} reaches, in sentences. */
  public static List<String> describeCoverage(Inspector inspector, Interval keys) {
    RevisionAtResponse found;
    try {
      found = inspector.reach();
    } catch (BadPointException etcd) {
      return List.of("The history ends at the last compaction.");
    }
    Coverage reach = found.getReach();
    try {
      reach = inspector.coverage(keys);
    } catch (ClientException.Refused e) {
      // Any user may learn of the revisions, though not of the prefixes.
      if (e.code() != Code.PERMISSION_DENIED) {
        throw e;
      }
    }
    long first =
        found.hasReach() ? reach.getFirstRevision() : Math.max(1, found.getCompactRevision());
    String time =
        found.getFirstUnixSeconds() == 0
            ? ""
            : ", and its times to " + TimeText.of(found.getFirstUnixSeconds());
    List<String> lines = new ArrayList<>();
    lines.add("The history reaches back to revision " + first + time + ".");
    if (reach.getEvictionsCount() > 0) {
      lines.add("It is shorter for " + String.join(", ", evictions(reach)) + ".");
    }
    omissions(reach.toBuilder().clearEvictions().build())
        .forEach(omission -> lines.add("Warning: " + omission + "."));
    return lines;
  }
}
