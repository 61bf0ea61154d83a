package io.quorate.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.testkit.BitFlips;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LogEventCodecTest {
  private static final Membership JOINT =
      new Membership(
          new TreeSet<>(Set.of(1L, 2L)),
          new TreeSet<>(Set.of(2L, -3L)),
          new TreeSet<>(Set.of(4L)),
          new TreeSet<>(Set.of(-3L)),
          true);

  @Test
  void writesTheBytesOfVersionOne() {
    LogEvent appended =
        new LogEvent.EntriesAppended(
            new HardState(5, 2, 9),
            10,
            List.of(
                new LogEntry(5, 10, LogEntry.Kind.NORMAL, Bytes.utf8("ab")),
                new LogEntry(4, 11, LogEntry.Kind.CONF_CHANGE, Bytes.EMPTY)));
    assertBytes(
        appended,
        "01"
            + "01"
            + "00000000"
            + "0000000000000005"
            + "0000000000000002"
            + "0000000000000009"
            + "000000000000000a"
            + "00000002"
            + "0000000000000004"
            + "00"
            + "02"
            + "6162"
            + "81"
            + "0000000000000004"
            + "00");
    assertBytes(
        new LogEvent.MembersChanged(3, Membership.of(Set.of(1L))),
        "01"
            + "02"
            + "00000000"
            + "0000000000000003"
            + "01"
            + "0000000000000001"
            + "000000"
            + "00");
    assertBytes(
        new LogEvent.LogReset(new HardState(1, -1, 4), 4, 1, 2, null),
        "01"
            + "03"
            + "00000000"
            + "0000000000000001"
            + "ffffffffffffffff"
            + "0000000000000004"
            + "0000000000000004"
            + "0000000000000001"
            + "0000000000000002"
            + "00");
  }

  @Test
  void readsWhatItWrote() {
    Random random = new Random(42);
    for (int round = 0; round < 500; round++) {
      List<LogEntry> entries = new ArrayList<>();
      long first = 1 + random.nextInt(1000);
      for (int i = 0; i < random.nextInt(8); i++) {
        byte[] data = new byte[random.nextInt(round % 50 == 0 ? 70_000 : 300)];
        random.nextBytes(data);
        LogEntry.Kind kind =
            random.nextBoolean() ? LogEntry.Kind.NORMAL : LogEntry.Kind.CONF_CHANGE;
        entries.add(new LogEntry(1 + random.nextInt(3), first + i, kind, Bytes.wrap(data)));
      }
      HardState state = new HardState(random.nextInt(4), random.nextLong(), random.nextInt());
      assertRoundTrip(new LogEvent.EntriesAppended(state, first, entries));
    }
    assertRoundTrip(new LogEvent.MembersChanged(17, JOINT));
    assertRoundTrip(new LogEvent.LogReset(new HardState(1, 2, 3), 17, 4, 16, JOINT));
  }

  @Test
  void rejectsTruncatedEvents() {
    for (LogEvent event :
        List.of(
            JournalFixture.append(2, 5, 7),
            new LogEvent.MembersChanged(17, JOINT),
            new LogEvent.LogReset(new HardState(1, 2, 3), 17, 4, 16, JOINT))) {
      byte[] bytes = toArray(event);
      for (int length = 0; length < bytes.length; length++) {
        ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
        assertThatThrownBy(() -> LogEventCodec.decode(cut))
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  @Test
  void rejectsOtherVersionsAndGroupsAndTrailingBytes() {
    byte[] bytes = toArray(JournalFixture.append(2, 5, 7));
    bytes[0] = 2;
    assertThatThrownBy(() -> LogEventCodec.decode(ByteBuffer.wrap(bytes)))
        .hasMessage("event has version 2, this program reads 1");
    bytes[0] = 1;
    bytes[5] = 7;
    assertThatThrownBy(() -> LogEventCodec.decode(ByteBuffer.wrap(bytes)))
        .hasMessage("event of Raft group 7, expected 0");
    bytes[5] = 0;
    ByteBuffer longer = ByteBuffer.allocate(bytes.length + 1).put(bytes).rewind();
    assertThatThrownBy(() -> LogEventCodec.decode(longer)).hasMessage("1 bytes after the event");
  }

  @Test
  void readsTheHeaderWithoutTheEntries() {
    LogEvent.EntriesAppended event = JournalFixture.append(2, 5, 7);
    ByteBuffer bytes = ByteBuffer.wrap(toArray(event));
    assertThat(LogEventCodec.peekAppended(bytes)).isEqualTo(LogEventCodec.AppendHeader.of(event));
    assertThat(bytes.position()).isZero();
    assertThat(LogEventCodec.AppendHeader.of(event).lastIndex()).isEqualTo(7);
  }

  private static byte[] toArray(LogEvent event) {
    ByteBuffer bytes = ByteBuffer.allocate(LogEventCodec.sizeOf(event));
    LogEventCodec.encode(event, bytes);
    return bytes.array();
  }

  private static void assertBytes(LogEvent event, String hex) {
    assertThat(HexFormat.of().formatHex(toArray(event))).isEqualTo(hex);
    assertThat(LogEventCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
        .isEqualTo(event);
  }

  private static void assertRoundTrip(LogEvent event) {
    ByteBuffer bytes = ByteBuffer.allocate(LogEventCodec.sizeOf(event));
    LogEventCodec.encode(event, bytes);
    assertThat(bytes.hasRemaining()).isFalse();
    assertThat(LogEventCodec.decode(bytes.flip())).isEqualTo(event);
  }

  @Test
  void overlooksNoBitOfAReset() {
    LogEvent reset = new LogEvent.LogReset(new HardState(1, 2, 3), 17, 4, 16, JOINT);
    BitFlips.assertNoticed(
        Bytes.wrap(toArray(reset)),
        bytes -> LogEventCodec.decode(ByteBuffer.wrap(bytes.toArray())));
  }
}
