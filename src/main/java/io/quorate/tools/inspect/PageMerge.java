package io.quorate.tools.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.Eviction;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.KeySummary;
import io.quorate.proto.own.PastRequest;
import io.quorate.proto.own.PastResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Merges the pages with which two members respond to one request. Each listing of {@code
 * inspect.proto} has its items and its {@code next} in the same fields, and is ordered by ascending
 * keys or by descending revisions.
 */
final class PageMerge {
  private static final int ITEMS = PastResponse.PAIRS_FIELD_NUMBER;
  private static final int NEXT = PastResponse.NEXT_FIELD_NUMBER;

  private PageMerge() {}

  /** The items of both up to where the shorter page ends; at most {@code limit} unless it is 0. */
  @SuppressWarnings("unchecked") // A builder builds the type that it was made from.
  static <A extends Message> A of(A a, A b, long limit) {
    FieldDescriptor items = a.getDescriptorForType().findFieldByNumber(ITEMS);
    FieldDescriptor next = a.getDescriptorForType().findFieldByNumber(NEXT);
    TreeMap<Object, Object> all = new TreeMap<>(PageMerge::compare);
    for (Message page : List.of(a, b)) {
      for (Object item : (List<?>) page.getField(items)) {
        all.merge(position(page, item), item, (x, y) -> worth(x) < worth(y) ? y : x);
      }
    }
    Optional<Object> end =
        Stream.concat(
                Stream.of(a, b)
                    .filter(page -> page.hasField(next))
                    .map(page -> page.getField(next)),
                all.keySet().stream().skip(limit > 0 ? limit : all.size()))
            .min(PageMerge::compare);
    return (A)
        a.toBuilder()
            .setField(items, List.copyOf(end.map(all::headMap).orElse(all).values()))
            .setField(next, end.orElse(next.getDefaultValue()))
            .build();
  }

  static PastResponse past(PastResponse a, PastResponse b, PastRequest request) {
    Coverage reach = coverage(a.getReach(), b.getReach(), request.getRevision());
    return of(a, b, request.getLimit()).toBuilder().setReach(reach).build();
  }

  static HistoryResponse history(HistoryResponse a, HistoryResponse b, long limit) {
    HistoryResponse page = of(a, b, limit);
    var reach = coverage(a.getReach(), b.getReach(), a.getReach().getFirstRevision()).toBuilder();
    // A lost change stands for several versions. The one that replaces it may precede a gap.
    if (both(a.getChangesList(), b.getChangesList()).stream()
        .anyMatch(it -> it.getLost() && !page.getChangesList().contains(it))) {
      reach.clearGaps().addAllGaps(both(a.getReach().getGapsList(), b.getReach().getGapsList()));
    }
    return page.toBuilder().setReach(reach).build();
  }

  /** Names at least what both lack above {@code revision}, to which {@code a} reaches back. */
  static Coverage coverage(Coverage a, Coverage b, long revision) {
    if (b.getFirstRevision() <= revision && b.getGapsCount() + b.getEvictionsCount() == 0) {
      return b;
    }
    Coverage.Builder reach = a.toBuilder().clearGaps();
    Gap before = Gap.newBuilder().setLast(b.getFirstRevision()).build();
    for (Gap x : a.getGapsList()) {
      for (Gap y : both(List.of(before), b.getGapsList())) {
        long first = Math.max(x.getFirst(), y.getFirst());
        long last = Math.min(x.getLast(), y.getLast());
        if (first <= last && last > revision) {
          reach.addGapsBuilder().setFirst(first).setLast(last);
        }
      }
    }
    if (!reach.getGapsList().equals(a.getGapsList())) {
      // What fills a gap lacks the prefixes of its own member.
      reach.clearExcluded().addAllExcluded(both(a.getExcludedList(), b.getExcludedList()));
      Map<ByteString, Eviction> latest = new LinkedHashMap<>();
      for (Eviction it : both(a.getEvictionsList(), b.getEvictionsList())) {
        latest.merge(
            it.getPrefix(),
            it,
            (x, y) ->
                (x.getRevision() < y.getRevision() ? y : x)
                    .toBuilder()
                        .setDeletionRevision(
                            Math.max(x.getDeletionRevision(), y.getDeletionRevision()))
                        .build());
      }
      reach.clearEvictions().addAllEvictions(latest.values());
    }
    return reach.build();
  }

  private static <T> List<T> both(List<T> a, List<T> b) {
    return Stream.concat(a.stream(), b.stream()).distinct().toList();
  }

  private static int compare(Object x, Object y) {
    return x instanceof ByteString key
        ? ByteString.unsignedLexicographicalComparator().compare(key, (ByteString) y)
        : Long.compare((Long) y, (Long) x);
  }

  private static Object position(Message page, Object item) {
    if (item instanceof KeyChange it) {
      return page instanceof PastResponse ? it.getKv().getKey() : it.getKv().getModRevision();
    } else if (item instanceof Child it) {
      return it.hasKey() ? it.getKey().getKey() : it.getPrefix();
    }
    return item instanceof Deletion it ? it.getRevision() : ((KeySummary) item).getKey();
  }

  /** Prefers a kept value, the larger part of a deletion, and the later state of a key. */
  private static long worth(Object item) {
    if (item instanceof KeyChange it) {
      return it.getLost() ? 0 : 1;
    } else if (item instanceof Deletion it) {
      return 2 * it.getKeys() + (it.hasLast() ? worth(it.getLast()) : 0);
    }
    return (item instanceof Child it ? it.getKey() : (KeySummary) item).getModRevision();
  }
}
