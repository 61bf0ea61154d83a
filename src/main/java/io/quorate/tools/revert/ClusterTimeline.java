package io.quorate.tools.revert;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.PastRequest;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.inspect.PastReads;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The revisions of a running cluster: those in its store, and then the undo history. For one
 * thread.
 */
public final class ClusterTimeline implements Timeline {
  private static final int CHANGES_PER_PAGE = 20;

  private final Client client;
  private final Supplier<Inspector> choice;
  private @Nullable Inspector inspector;

  /**
   * @param choice an inspector {@linkplain Inspector#withUndo with undo}; called at most once
   */
  public ClusterTimeline(Client client, Supplier<Inspector> choice) {
    this.client = client;
    this.choice = choice;
  }

  Client client() {
    return client;
  }

  /** The inspector of the undo history. */
  public Inspector inspector() {
    if (inspector == null) {
      inspector = choice.get();
    }
    return inspector;
  }

  /** The present state, for a client that may read {@code keys}. */
  public KeyState present(Interval keys) {
    return at(probe(keys, 0));
  }

  private long probe(Interval keys, long revision) {
    Range first = Range.of(keys.key()).only(Range.Parts.COUNT).at(revision);
    return Retries.call(() -> client.blocking().range(first)).revision();
  }

  @Override
  public KeyState at(long revision) {
    return new State(revision);
  }

  @Override
  public Stream<KeyValue> changes(Bytes key) {
    HistoryRequest.Builder request =
        HistoryRequest.newBuilder().setKey(proto(key)).setLimit(CHANGES_PER_PAGE);
    return Inspector.pages(
            inspector().history(request.build()),
            page -> page.getNext() > 0,
            page -> inspector().history(request.setRevision(page.getNext()).build()))
        .flatMap(page -> page.getChangesList().stream())
        .map(ClusterTimeline::pair);
  }

  @Override
  public Optional<Long> lastDeletion(Interval keys) {
    return deletions(keys, 0).findFirst().map(Deletion::getRevision);
  }

  /**
   * The newest {@code limit} bursts of deletions. That of a namespace begins with its termination.
   */
  public List<DeletionBurst> recentDeletions(Interval keys, long limit) {
    return DeletionBurst.of(deletions(keys, 0), limit).stream()
        .map(
            burst ->
                burst
                    .namespaceKey()
                    .filter(keys::contains)
                    .map(
                        key ->
                            burst.beginningAfter(
                                Moment.notTerminating(this, key, burst.first() - 1)))
                    .orElse(burst))
        .toList();
  }

  /** The time of {@code revision}, which has changed a key or deleted some; 0 if it is unknown. */
  long timeOf(Interval keys, long revision) {
    Stream<Long> times =
        keys.isSingle()
            ? lastChange(keys.key(), revision).getChangesList().stream()
                .map(KeyChange::getUnixSeconds)
            : deletions(keys, revision).map(Deletion::getUnixSeconds);
    return times.findFirst().orElse(0L);
  }

  /** What the undo history lacks of keys that have no deletion. */
  List<String> omissions(Interval keys) {
    return PastReads.omissions(inspector().coverage(keys));
  }

  private HistoryResponse lastChange(Bytes key, long revision) {
    return inspector()
        .history(
            HistoryRequest.newBuilder()
                .setKey(proto(key))
                .setRevision(revision)
                .setLimit(1)
                .build());
  }

  /** Newest first, from revision {@code last} on, or for 0 from the present. */
  Stream<Deletion> deletions(Interval keys, long last) {
    return inspector()
        .deletions(
            DeletionsRequest.newBuilder()
                .setRevision(last)
                .setKey(proto(keys.key()))
                .setRangeEnd(proto(keys.end()))
                .build());
  }

  private static KeyValue pair(KeyChange change) {
    var kv = change.getKv();
    return new KeyValue(
        Bytes.wrap(kv.getKey().toByteArray()),
        Bytes.wrap(kv.getValue().toByteArray()),
        kv.getCreateRevision(),
        kv.getModRevision(),
        change.getLost() ? KeyState.LOST : kv.getVersion(),
        kv.getLease());
  }

  private static ByteString proto(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }

  private final class State implements KeyState {
    private final long revision;
    private final Set<Gap> gaps = new LinkedHashSet<>();
    private final Set<ByteString> excluded = new LinkedHashSet<>();
    private boolean isCompacted;

    State(long revision) {
      this.revision = revision;
    }

    @Override
    public long revision() {
      return revision;
    }

    @Override
    public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
      return read(keys, parts, "", prefix -> true);
    }

    @Override
    public Stream<KeyValue> search(Interval keys, String part, Predicate<Bytes> matters) {
      return read(keys, Range.Parts.KEYS, part, matters);
    }

    private Stream<KeyValue> read(
        Interval keys, Range.Parts parts, String part, Predicate<Bytes> matters) {
      try {
        if (!isCompacted) {
          probe(keys, revision);
          return client.blocking().stream(Range.of(keys).at(revision).only(parts)).stream();
        }
      } catch (ClientException.Compacted e) {
        isCompacted = true;
      }
      PastRequest.Builder request =
          PastRequest.newBuilder().setKey(proto(keys.key())).setRangeEnd(proto(keys.end()));
      request
          .setRevision(revision)
          .setKeysOnly(parts != Range.Parts.ALL)
          .setPart(ByteString.copyFromUtf8(part));
      return Retries.call(() -> inspector().past(request.build()))
          .flatMap(
              page -> {
                gaps.addAll(page.getReach().getGapsList());
                page.getReach().getExcludedList().stream()
                    .filter(prefix -> matters.test(Bytes.wrap(prefix.toByteArray())))
                    .forEach(excluded::add);
                return page.getPairsList().stream().map(ClusterTimeline::pair);
              });
    }

    @Override
    public List<String> omissions() {
      return PastReads.omissions(
          Coverage.newBuilder().addAllGaps(gaps).addAllExcluded(excluded).build());
    }

    @Override
    public boolean mayLack(Bytes key) {
      return !gaps.isEmpty() || excluded.stream().anyMatch(proto(key)::startsWith);
    }

    @Override
    public boolean lacksLeases() {
      return isCompacted;
    }
  }
}
