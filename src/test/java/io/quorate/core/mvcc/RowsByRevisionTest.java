package io.quorate.core.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowsByRevisionTest {
  private final RowsByRevision byRevision = new RowsByRevision();

  private RevisionRow append(long main, int sub) {
    RevisionRow row =
        new RevisionRow(new MvccKeyValue(Bytes.utf8("k"), 1, main, 1, Bytes.EMPTY, 0), sub, null);
    byRevision.append(row);
    return row;
  }

  @Test
  void findsARowByItsRevisionAndNothingBetween() {
    append(2, 0);
    RevisionRow sub = append(4, 0);
    RevisionRow next = append(4, 1);
    append(7, 0);
    RowsByRevision.Snapshot rows = byRevision.snapshot();
    assertThat(rows.find(new Revision(4, 0))).isSameAs(sub);
    assertThat(rows.find(new Revision(4, 1))).isSameAs(next);
    assertThat(rows.find(new Revision(4, 2))).isNull();
    assertThat(rows.find(new Revision(3, 0))).isNull();
    assertThat(rows.find(new Revision(1, 0))).isNull();
    assertThat(rows.find(new Revision(8, 0))).isNull();
  }

  @Test
  void findsTheFirstRowThatIsNotBelowARevision() {
    append(2, 0);
    append(4, 0);
    append(4, 1);
    append(7, 0);
    RowsByRevision.Snapshot rows = byRevision.snapshot();
    assertThat(rows.firstAtOrAbove(new Revision(0, 0))).isEqualTo(0);
    assertThat(rows.firstAtOrAbove(new Revision(3, 5))).isEqualTo(1);
    assertThat(rows.firstAtOrAbove(new Revision(4, 1))).isEqualTo(2);
    assertThat(rows.firstAtOrAbove(new Revision(4, 2))).isEqualTo(3);
    assertThat(rows.firstAtOrAbove(new Revision(8, 0))).isEqualTo(4);
  }

  @Test
  void keepsASnapshotAsItWasWhileRowsAreAppended() {
    List<RevisionRow> rows = new ArrayList<>();
    List<RowsByRevision.Snapshot> snapshots = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      snapshots.add(byRevision.snapshot());
      rows.add(append(i + 2, 0));
    }
    for (int size = 0; size < 300; size++) {
      RowsByRevision.Snapshot snapshot = snapshots.get(size);
      assertThat(snapshot.size()).isEqualTo(size);
      for (int i = 0; i < size; i++) {
        assertThat(snapshot.get(i)).isSameAs(rows.get(i));
      }
      assertThat(snapshot.find(new Revision(size + 2, 0))).isNull();
    }
    assertThat(byRevision.size()).isEqualTo(300);
  }

  @Test
  void findsNothingInTheEmptySnapshot() {
    assertThat(RowsByRevision.Snapshot.EMPTY.size()).isZero();
    assertThat(RowsByRevision.Snapshot.EMPTY.find(new Revision(1, 0))).isNull();
    assertThat(RowsByRevision.Snapshot.EMPTY.firstAtOrAbove(new Revision(1, 0))).isZero();
  }
}
