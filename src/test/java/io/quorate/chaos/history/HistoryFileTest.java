package io.quorate.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFileTest {
  private static final KeyState ROW = new KeyState("k\n\u0000\u20ac", "v\"", 2, 3, 2, -1);

  private static final Request REQUEST =
      new Request(
          List.of(new Comparison("k", Comparison.Field.MOD, "0")),
          List.of(new Step.Read("k"), new Step.Range("p"), new Step.Write("k", "v", 7)),
          List.of(new Step.Delete("k")),
          false);

  private static final Reply REPLY = new Reply(3, true, List.of(new Reply.Result(List.of(ROW), 1)));

  private static final List<Fact> EACH_KIND =
      List.of(
          new Fact.Run(-1, "etcd", List.of("m1"), Map.of("members", "3")),
          new Fact.Operation(
              "register-0",
              "m1",
              new Span(0, 1),
              REQUEST,
              OperationOutcome.DONE,
              Optional.of(REPLY),
              ""),
          new Fact.Operation(
              "register-0",
              "",
              new Span(5, 5),
              REQUEST,
              OperationOutcome.UNKNOWN,
              Optional.empty(),
              "late"),
          new Fact.WatchOpened(1, "w", "m1", "p", 2, true),
          new Fact.WatchMessage(2, "w", 3, List.of(new Fact.Event(ROW, false, Optional.of(ROW)))),
          new Fact.WatchEnded(3, "w", "compacted", 9),
          new Fact.LeaseUpdate(4, Long.MIN_VALUE, "k", Fact.LeaseChange.GRANTED, Long.MAX_VALUE),
          new Fact.LockUpdate(5, "lock-1", "l", 6, true),
          new Fact.LockShared(5, "lock-1", "l", 6, Integer.MAX_VALUE),
          new Fact.Eviction(5, "lock-1", "l", 6, true),
          new Fact.Presence(5, "latch-1", "p/", "v", true),
          new Fact.Fault(new Span(1, 2), "kill", List.of("m1"), true, "pid 1 is gone"),
          new Fact.Leader(6, "m1", "m2", 3),
          new Fact.Hash(7, "m1", 3, 1, -5),
          new Fact.State(8, "m1", 3, List.of(ROW)),
          new Fact.End(9, false, "no quorum"));

  /** A line with the names that the file has had since its first release. */
  private static final String RECORDED =
      """
      {"fact":"operation","client":"register-0","member":"m1","span":{"begin":0,"end":1},\
      "request":{"guards":[{"key":"k","field":"CREATED","expected":"2"},{"key":"k",\
      "field":"MODIFIED","expected":"3"}],"then":[{"step":"read","key":"k"},\
      {"step":"scan","prefix":"p"},{"step":"write","key":"k","value":"v","lease":7}],\
      "otherwise":[{"step":"remove","key":"k"}],"mayBeStale":true},"outcome":"DONE",\
      "reply":{"revision":3,"succeeded":true,"results":[{"rows":[{"key":"k","value":"v",\
      "created":2,"modified":3,"version":2,"lease":7}],"count":1}]},"error":""}
      """;

  @TempDir Path folder;

  private Path written() throws IOException {
    Path file = folder.resolve("history.jsonl");
    try (HistoryFile out = HistoryFile.create(file)) {
      for (Fact each : EACH_KIND) {
        out.write(each);
      }
    }
    return file;
  }

  @Test
  void readsEachKindOfFactAsItWasWritten() throws IOException {
    Path file = written();
    assertThat(Files.readAllLines(file)).hasSameSizeAs(EACH_KIND);
    assertThat(HistoryFile.read(file).facts()).isEqualTo(EACH_KIND);
  }

  @Test
  void keepsTheFormatOfEarlierRuns() throws IOException {
    Path recorded = Files.writeString(folder.resolve("recorded.jsonl"), RECORDED);
    Path again = folder.resolve("again.jsonl");
    try (HistoryFile out = HistoryFile.create(again)) {
      for (Fact each : HistoryFile.read(recorded).facts()) {
        out.write(each);
      }
    }
    assertThat(again).hasContent(RECORDED);
  }

  @Test
  void skipsAnIncompleteLastLine() throws IOException {
    Path file = written();
    Files.writeString(file, "{\"fact\":\"end\",\"at\":", StandardOpenOption.APPEND);
    assertThat(HistoryFile.read(file).facts()).isEqualTo(EACH_KIND);
  }

  @Test
  void namesALineThatIsNoFact() throws IOException {
    Path file = folder.resolve("history.jsonl");
    for (String line :
        List.of(
            "{}",
            "[]",
            "{\"fact\":\"hearsay\"}",
            "{\"fact\":\"end\",\"at\":1}",
            "{\"fact\":\"lock\",\"at\":null,\"client\":\"c\",\"lock\":\"l\",\"fence\":1,"
                + "\"isHeld\":true}")) {
      Files.writeString(file, "{\"fact\":\"end\",\"at\":1,\"isComplete\":true,\"why\":\"\"}\n");
      Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
      assertThatThrownBy(() -> HistoryFile.read(file))
          .as(line)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("line 2 is not a valid fact");
    }
  }

  @Test
  void overwritesNoHistory() throws IOException {
    Path file = written();
    assertThatThrownBy(() -> HistoryFile.create(file)).isInstanceOf(IOException.class);
  }

  @Test
  void findsOperationsOfAWorkload() throws IOException {
    History history = HistoryFile.read(written());
    assertThat(history.operations("register")).hasSize(2);
    assertThat(history.operations("regis")).isEmpty();
    assertThat(history.of(Fact.Leader.class)).hasSize(1);
  }
}
