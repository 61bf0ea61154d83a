package io.quorate.tools.revert;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Deletion;
import io.quorate.proto.own.DeletionsRequest;
import io.quorate.proto.own.Eviction;
import io.quorate.proto.own.Gap;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.PastRequest;
import io.quorate.tools.inspect.Inspector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The revisions in a cluster's store, and then those in its undo history. For one thread. */
public final class ClusterTimeline implements Timeline {
  private static final int CHANGES_PER_PAGE = 20;
  private static final int DELETIONS_PER_PAGE = 10_000;

  private final Client client;
  private final Supplier<Inspector> choice;
  private @Nullable Inspector inspector;

  /** Calls {@code choice} at most once, for an inspector {@link Inspector#withUndo with undo}. */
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
  public Stream<Change> changes(Bytes key, long revision) {
    return history(key, revision).map(it -> new Change(pair(it), it.getUnixSeconds()));
  }

  private Stream<KeyChange> history(Bytes key, long revision) {
    HistoryRequest.Builder request =
        HistoryRequest.newBuilder().setKey(proto(key)).setLimit(CHANGES_PER_PAGE);
    LongFunction<HistoryResponse> page =
        from -> Retries.call(() -> inspector().history(request.setRevision(from).build()));
    return Inspector.pages(
            page.apply(revision), it -> it.getNext() > 0, it -> page.apply(it.getNext()))
        .flatMap(it -> it.getChangesList().stream());
  }

  @Override
  public Stream<Long> deletionRevisions(Interval keys) {
    return deletions(keys, 0, "").map(Deletion::getRevision);
  }

  /** The deletions up to revision {@code last}, newest first. */
  Stream<Deletion> deletions(Interval keys, long last, String withValues) {
    return inspector()
        .deletions(
            DeletionsRequest.newBuilder()
                .setRevision(last)
                .setLimit(DELETIONS_PER_PAGE)
                .setKey(proto(keys.key()))
                .setRangeEnd(proto(keys.end()))
                .setValuesPrefix(ByteString.copyFromUtf8(withValues))
                .build());
  }

  /** Describes the change that has deleted or marked {@code key} at {@code revision}. */
  Deletion deletionOf(Bytes key, long revision) {
    Deletion.Builder deletion =
        Deletion.newBuilder().setPrefix(proto(key)).setKeys(1).setRevision(revision);
    List<KeyChange> changes = history(key, revision).limit(2).toList();
    changes.stream().findFirst().ifPresent(it -> deletion.setUnixSeconds(it.getUnixSeconds()));
    changes.stream().filter(it -> !it.getDeleted()).findFirst().ifPresent(deletion::setLast);
    var last = deletion.getLast().getKv();
    return deletion
        .setCreateRevision(last.getCreateRevision())
        .setModRevision(last.getModRevision())
        .build();
  }

  boolean mayRead(Interval keys) {
    try {
      Retries.call(() -> client.blocking().range(Range.of(keys).only(Range.Parts.COUNT)));
      return true;
    } catch (ClientException.Refused e) {
      if (e.code() != EtcdError.Code.PERMISSION_DENIED) {
        throw e;
      }
      return false;
    }
  }

  static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  static KeyValue pair(KeyChange change) {
    var kv = change.getKv();
    return new KeyValue(
        bytes(kv.getKey()),
        bytes(kv.getValue()),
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
    private final Set<Eviction> evictions = new LinkedHashSet<>();
    private boolean isCompacted;
    private boolean lacksLeases;

    State(long revision) {
      this.revision = revision;
    }

    @Override
    public long revision() {
      return revision;
    }

    @Override
    public Stream<KeyValue> read(Interval keys, Range.Parts parts) {
      return read(keys, parts, "");
    }

    @Override
    public Stream<KeyValue> search(Interval keys, String part) {
      return read(keys, Range.Parts.KEYS, part);
    }

    private Stream<KeyValue> read(Interval keys, Range.Parts parts, String part) {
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
          .flatMap(page -> {
            lacksLeases |= !page.getReach().getHasLeases();
            gaps.addAll(page.getReach().getGapsList());
            excluded.addAll(page.getReach().getExcludedList());
            evictions.addAll(page.getReach().getEvictionsList());
            return page.getPairsList().stream().map(ClusterTimeline::pair);
          });
    }

    @Override
    public Coverage coverage() {
      return Coverage.newBuilder()
          .addAllGaps(gaps)
          .addAllExcluded(excluded)
          .addAllEvictions(evictions)
          .build();
    }

    @Override
    public boolean lacksLeases() {
      return lacksLeases;
    }
  }
}
