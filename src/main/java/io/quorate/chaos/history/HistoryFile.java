package io.quorate.chaos.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A file with one fact per line, as JSON. Writing is thread-safe. If a run was killed, the last
 * line may be incomplete; reading skips it.
 */
public final class HistoryFile implements AutoCloseable {
  /** The most facts in a file that is read, since they must fit into memory. */
  public static final int FACTS_MAX = 20_000_000;

  /** These defaults keep the order of the properties, and refuse unknown ones. */
  private static final JsonMapper JSON =
      JsonMapper.builderWithJackson2Defaults()
          .addMixIn(Fact.class, FactNames.class)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .build();

  /** Not on {@link Fact}, which applications compile against without Jackson. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Fact.Run.class, name = "run"),
    @JsonSubTypes.Type(value = Fact.Operation.class, name = "operation"),
    @JsonSubTypes.Type(value = Fact.WatchOpened.class, name = "watch-opened"),
    @JsonSubTypes.Type(value = Fact.WatchMessage.class, name = "watch-told"),
    @JsonSubTypes.Type(value = Fact.WatchEnded.class, name = "watch-ended"),
    @JsonSubTypes.Type(value = Fact.LeaseUpdate.class, name = "lease"),
    @JsonSubTypes.Type(value = Fact.LockUpdate.class, name = "lock"),
    @JsonSubTypes.Type(value = Fact.LockShared.class, name = "lock-shared"),
    @JsonSubTypes.Type(value = Fact.Eviction.class, name = "eviction"),
    @JsonSubTypes.Type(value = Fact.Presence.class, name = "presence"),
    @JsonSubTypes.Type(value = Fact.Increment.class, name = "increment"),
    @JsonSubTypes.Type(value = Fact.Offer.class, name = "offer"),
    @JsonSubTypes.Type(value = Fact.Call.class, name = "call"),
    @JsonSubTypes.Type(value = Fact.LeaseUse.class, name = "lease-use"),
    @JsonSubTypes.Type(value = Fact.Note.class, name = "note"),
    @JsonSubTypes.Type(value = Fact.Fault.class, name = "fault"),
    @JsonSubTypes.Type(value = Fact.Leader.class, name = "leader"),
    @JsonSubTypes.Type(value = Fact.Hash.class, name = "hash"),
    @JsonSubTypes.Type(value = Fact.State.class, name = "state"),
    @JsonSubTypes.Type(value = Fact.Checked.class, name = "checked"),
    @JsonSubTypes.Type(value = Fact.LogRead.class, name = "log-read"),
    @JsonSubTypes.Type(value = Fact.ErrorLogged.class, name = "error-logged"),
    @JsonSubTypes.Type(value = Fact.End.class, name = "end"),
  })
  private interface FactNames {}

  private final BufferedWriter out;

  private HistoryFile(BufferedWriter out) {
    this.out = out;
  }

  /** Creates a new file; never overwrites one. */
  public static HistoryFile create(Path file) throws IOException {
    return new HistoryFile(
        Files.newBufferedWriter(
            file,
            StandardCharsets.UTF_8,
            java.nio.file.StandardOpenOption.CREATE_NEW,
            java.nio.file.StandardOpenOption.WRITE));
  }

  /** Writes one fact. */
  public synchronized void write(Fact fact) throws IOException {
    out.write(JSON.writerFor(Fact.class).writeValueAsString(fact));
    out.write('\n');
  }

  @Override
  public synchronized void close() throws IOException {
    out.close();
  }

  /**
   * Reads a file.
   *
   * @throws IOException if there are too many facts, or with the number of an invalid line
   */
  public static History read(Path file) throws IOException {
    List<Fact> facts = new ArrayList<>();
    try (BufferedReader in = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      String line = in.readLine();
      for (int number = 1; line != null; number++) {
        String next = in.readLine();
        try {
          facts.add(JSON.readerFor(Fact.class).readValue(line));
        } catch (JacksonException e) {
          if (next != null || endsWithLineFeed(file)) {
            throw new IOException(
                file + ": line " + number + " is not a valid fact: " + e.getOriginalMessage(), e);
          }
        }
        if (facts.size() > FACTS_MAX) {
          throw new IOException(file + ": more than " + FACTS_MAX + " facts");
        }
        line = next;
      }
    }
    return new History(facts);
  }

  /** Returns whether the last line is complete. */
  private static boolean endsWithLineFeed(Path file) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      in.seek(Math.max(0, in.length() - 1));
      return in.read() == '\n';
    }
  }
}
