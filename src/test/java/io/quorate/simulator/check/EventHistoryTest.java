package io.quorate.simulator.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.watch.WatchRequest;
import io.quorate.simulator.check.EventHistory.Change;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the event lists, {@code +x} is a put of the key {@code x} and {@code -x} is its deletion. */
class EventHistoryTest {
  private static final long REVISION = 5;

  @ParameterizedTest
  @CsvSource({
    "-x -y +x -x, false, true",
    "-y -x,       false, false",
    "-x -y +x -x, true,  true",
    "-y +x -x,    true,  true",
    "-y -x,       true,  true",
    "-x -y +x,    true,  false",
    "-x +x -x,    true,  false",
    "-y -x -x,    true,  false",
    "-y -x +x,    true,  false"
  })
  void permitsOnlyTheLossOfSupersededWritesAtTheCompactionRevision(
      String events, boolean compacted, boolean permitted) {
    EventHistory history = new EventHistory();
    history.add(REVISION, changes("-x -y +x -x"));
    if (compacted) {
      history.compacted(REVISION);
    }
    List<Change> received = changes(events);

    List<Change> expected =
        history.expected(
            WatchRequest.of(KeyRange.prefix(Bytes.EMPTY), REVISION), REVISION, received);

    assertThat(received.equals(expected)).as("expected %s", expected).isEqualTo(permitted);
  }

  private static List<Change> changes(String events) {
    return Arrays.stream(events.split(" ")).map(EventHistoryTest::change).toList();
  }

  private static Change change(String event) {
    Bytes key = Bytes.wrap(event.substring(1).getBytes(UTF_8));
    boolean put = event.startsWith("+");
    return new Change(
        new MvccKeyValue(key, put ? REVISION : 0, REVISION, put ? 1 : 0, Bytes.EMPTY, 0), null);
  }
}
