package io.quorate.server.api.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.chaos.history.Span;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.Shrinkage;
import io.quorate.core.undo.UndoSegment;
import io.quorate.core.undo.UndoView;
import io.quorate.proto.own.Coverage;
import io.quorate.proto.own.Eviction;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** How responses report evictions. */
class UndoEvictionTest {
  private record Empty(Span span) implements UndoSegment {
    @Override
    public void scan(Bytes from, Predicate<Retired> visitor) {}
  }

  private static Coverage.Builder coverage(long revision, String prefix) {
    UndoSegment.Span span =
        new UndoSegment.Span(
            Revision.firstOf(2),
            Revision.firstOf(10),
            TimeMark.encode(List.of(new TimeMark(2, 100), new TimeMark(5, 200))),
            List.of(),
            Map.of(
                Bytes.utf8("a/"),
                new Evictions.Last(5, 5),
                Bytes.utf8("b/x"),
                new Evictions.Last(7, 3)),
            Shrinkage.NONE,
            true);
    UndoView view = new UndoView(List.of(new Empty(span)), 9, List.of());
    return InspectResponses.reach(view, revision, KeyRange.prefix(Bytes.utf8(prefix)));
  }

  @Test
  void namesOnlyTheEvictionsOfTheRequestedKeysAndRevision() {
    ByteString prefix = ByteString.copyFromUtf8("a/");
    assertThat(coverage(4, "a/1").getEvictionsList())
        .containsExactly(
            Eviction.newBuilder()
                .setPrefix(prefix)
                .setRevision(5)
                .setDeletionRevision(5)
                .setUnixSeconds(200)
                .build());
    assertThat(coverage(4, "a/1").getExcludedList()).isEmpty();
    assertThat(coverage(5, "a/1").getEvictionsList()).isEmpty();
    assertThat(coverage(3, "b/").getExcludedList()).isEmpty();
    assertThat(coverage(1, "b/y").getExcludedList()).isEmpty();
    assertThat(coverage(1, "").getEvictionsList()).hasSize(2);
  }
}
