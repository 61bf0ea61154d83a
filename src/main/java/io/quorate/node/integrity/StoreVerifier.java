package io.quorate.node.integrity;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.base.VerificationCursor;
import io.quorate.base.VerificationCursor.Position;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.platform.isolation.Isolation;
import io.quorate.platform.log.Progress;
import io.quorate.storage.lmdb.ChecksumVerifier;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.MetaRows;
import io.quorate.storage.lmdb.NativeLibraries;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Verifies a store in a process of its own. LMDB trusts its pages, so a corrupt one can crash the
 * process that reads it.
 */
public final class StoreVerifier {
  /** The exit status if the store could not be verified. A JVM that crashes ends with 1. */
  private static final int UNKNOWN = 2;

  /** The exit status for damage that only another store can repair. */
  private static final int CORRUPT = 3;

  /** The exit status for damage in a derived table. */
  private static final int DERIVED = 4;

  /** The exit status for a copy that mixes several commits. */
  private static final int MIXED = 5;

  /** The exit statuses after SIGHUP, SIGINT, SIGKILL and SIGTERM, which no page causes. */
  private static final Set<Integer> KILLED = Set.of(129, 130, 137, 143);

  /** The first line of the process: what ends it before that is not the store. */
  private static final String BEGUN = "verifying";

  /** How often the process prints its position. */
  private static final Duration REPORT_EVERY = Duration.ofSeconds(1);

  /** How often the output of the process is read. */
  private static final Duration POLL = Duration.ofMillis(200);

  /** Two scans of the scrub, or of {@link StoreCopyCheck}, lie between those of the checksums. */
  private static final int SCANS = ChecksumVerifier.SCANS + 2;

  private static final int TEXT_BYTES_MAX = 1_000;

  private static final String HEAP = "-Xmx128m";

  /**
   * What is wrong with a store.
   *
   * @param what the damage, in one line
   */
  public record Damage(Kind kind, String what) {}

  /** How far a damaged store can be used. */
  public enum Kind {
    /** Only tables that follow from the revisions are damaged. */
    DERIVED,
    /** Some rows cannot be read. */
    ROWS,
    /** The rows of a copy are intact, but belong to several commits. */
    MIXED,
    /** The store crashes the process that reads it. */
    CRASH
  }

  private StoreVerifier() {}

  /**
   * Verifies the store in {@code storeDir}, which must not be open. Blocks until all of it is read.
   *
   * @return empty if nothing is damaged
   * @throws IOException if the store cannot be verified
   */
  public static Optional<Damage> verify(Path storeDir, long mapBytes) throws IOException {
    return verify(storeDir, mapBytes, false, Position.START, at -> {});
  }

  /** Like {@link #verify(Path, long)}, but continues where the end of a process interrupted it. */
  static Optional<Damage> resume(Path storeDir, long mapBytes) throws IOException {
    Position from = SuspectMark.progress(storeDir);
    return verify(storeDir, mapBytes, false, from, at -> SuspectMark.saveProgress(storeDir, at));
  }

  /**
   * Like {@link #verify(Path, long)}, but with {@link StoreCopyCheck} instead of the scrub.
   *
   * @param percent gets the progress
   */
  public static Optional<Damage> verifyCopy(Path storeDir, long mapBytes, LongConsumer percent)
      throws IOException {

    return verify(
        storeDir, mapBytes, true, Position.START, at -> percent.accept(at.shareOf(100, SCANS)));
  }

  private static Optional<Damage> verify(
      Path storeDir, long mapBytes, boolean isCopy, Position from, Consumer<Position> progress)
      throws IOException {
    Process process =
        new ProcessBuilder(commandLine(storeDir, mapBytes, isCopy, from))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      process.getOutputStream().close();
      return await(process, progress);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the store was verified");
    } finally {
      process.destroyForcibly();
    }
  }

  /** Waits for the verdict of {@code process}, for as long as it prints positions. */
  static Optional<Damage> await(Process process, Consumer<Position> progress)
      throws IOException, InterruptedException {
    InputStream in = process.getInputStream();
    String text = "";
    for (long idle = 0; idle < Progress.STUCK_AFTER.dividedBy(POLL); idle++) {
      if (process.waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
        text =
            withoutPositions(
                text + new String(in.readAllBytes(), StandardCharsets.UTF_8), at -> {});
        return damage(
            process.exitValue(), text.substring(0, Math.min(text.length(), TEXT_BYTES_MAX)));
      }
      List<Position> reached = new ArrayList<>();
      String read = new String(in.readNBytes(in.available()), StandardCharsets.UTF_8);
      text = withoutPositions(text + read, reached::add);
      if (!reached.isEmpty()) {
        Position last = reached.get(reached.size() - 1);
        Progress.current().report("verifying the store", last.shareOf(100, SCANS), 100);
        progress.accept(last);
        idle = 0;
      }
    }
    throw new IOException(
        "the store cannot be verified: no progress for "
            + Progress.STUCK_AFTER.toMinutes()
            + " minutes");
  }

  /** Takes the complete lines with a position out of {@code output}. */
  private static String withoutPositions(String output, Consumer<Position> positions) {
    StringBuilder rest = new StringBuilder();
    for (String line : output.split("(?<=\n)", -1)) {
      Position.decode(line.endsWith("\n") ? line.strip() : "")
          .ifPresentOrElse(positions, () -> rest.append(line));
    }
    return rest.toString();
  }

  /** What a process has found that has printed {@code output} and ended with {@code status}. */
  static Optional<Damage> damage(int status, String output) throws IOException {
    int begun = output.indexOf(BEGUN);
    String text = output.substring(begun < 0 ? 0 : begun + BEGUN.length()).strip();
    if (begun < 0 || status == UNKNOWN || KILLED.contains(status)) {
      throw new IOException(
          "the store cannot be verified: "
              + (text.isEmpty() ? "the process that reads it exited with status " + status : text));
    }
    return switch (status) {
      case 0 -> Optional.empty();
      case CORRUPT -> Optional.of(new Damage(Kind.ROWS, text));
      case DERIVED -> Optional.of(new Damage(Kind.DERIVED, text));
      case MIXED -> Optional.of(new Damage(Kind.MIXED, text));
      default ->
          Optional.of(
              new Damage(
                  Kind.CRASH,
                  "a page is damaged or missing: it crashes the process that reads it, with status "
                      + status));
    };
  }

  private static List<String> commandLine(
      Path storeDir, long mapBytes, boolean isCopy, Position from) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(HEAP, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // A crash is an expected result, so it needs no report in the working directory.
    command.addAll(List.of("-XX:+SuppressFatalErrorMessage", "-XX:-CreateCoredumpOnCrash"));
    command.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    command.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.addAll(NativeLibraries.jvmOptions());
    command.addAll(Isolation.javaArguments(StoreVerifier.class.getName()));
    command.addAll(
        List.of(
            storeDir.toString(), Long.toString(mapBytes), Boolean.toString(isCopy), from.encode()));
    return command;
  }

  /**
   * The main method of the process; the arguments are the directory of the store, the address space
   * to reserve, whether the store is a copy, and where to begin.
   */
  public static void main(String[] args) {
    VerificationCursor bookmark =
        new VerificationCursor(Position.decode(args[3]).orElseThrow(), printer(System.out));
    System.exit(
        run(
            Path.of(args[0]),
            Long.parseLong(args[1]),
            Boolean.parseBoolean(args[2]),
            bookmark,
            System.out));
  }

  /** Ends the verification once nobody reads its positions, since its member was killed. */
  private static Consumer<Position> printer(PrintStream out) {
    long[] printedNanos = {System.nanoTime()};
    return position -> {
      if (System.nanoTime() - printedNanos[0] >= REPORT_EVERY.toNanos()) {
        printedNanos[0] = System.nanoTime();
        out.println(position.encode());
        if (out.checkError()) {
          System.exit(UNKNOWN);
        }
      }
    };
  }

  /** Verifies in this process, and returns the exit status. */
  static int run(
      Path storeDir, long mapBytes, boolean isCopy, VerificationCursor bookmark, PrintStream out) {
    out.println(BEGUN);
    out.flush();
    try {
      ScrubStep.Finding finding =
          ChecksumVerifier.verify(
                  storeDir,
                  mapBytes,
                  bookmark,
                  view -> isCopy ? contradiction(view, bookmark) : scrub(view, bookmark))
              .orElse(null);
      if (finding == null) {
        return 0;
      }
      out.println(finding.what());
      return isCopy ? MIXED : finding.derived() ? DERIVED : CORRUPT;
    } catch (IOException | UncheckedIOException | OutOfMemoryError | LinkageError e) {
      out.println(e.getCause() == null ? e.toString() : e + ": " + e.getCause());
      return UNKNOWN;
    } catch (RuntimeException e) {
      String corruption = CorruptStoreException.reason(e);
      out.println(corruption == null ? e.toString() : corruption);
      return provesDamage(e) ? CORRUPT : UNKNOWN;
    }
  }

  /**
   * Whether the content of the store has caused {@code failure}. An error of the operating system,
   * a later format or a bug here says nothing about it, and must not lead to a repair.
   */
  public static boolean provesDamage(RuntimeException failure) {
    return CorruptStoreException.reason(failure) != null
        || CorruptStoreException.isOfStructure(failure)
        || failure instanceof IndexOutOfBoundsException
        || failure instanceof BufferUnderflowException
        || failure instanceof NegativeArraySizeException
        || (failure instanceof IllegalArgumentException
            // lmdbjava says this of most errors of Windows.
            && !String.valueOf(failure.getMessage()).startsWith("Unknown result code")
            && !FormatVersions.isRefusal(String.valueOf(failure.getMessage())));
  }

  private static Optional<ScrubStep.Finding> contradiction(
      DiskView view, VerificationCursor bookmark) {
    return Optional.ofNullable(MetaRows.stateOf(view))
        .flatMap(state -> StoreCopyCheck.contradiction(state.meta(), view, bookmark))
        .map(what -> new ScrubStep.Finding(what, false));
  }

  /** The first finding of a whole pass of the scrub. */
  private static Optional<ScrubStep.Finding> scrub(DiskView view, VerificationCursor bookmark) {
    MetaRows.DiskState state = MetaRows.stateOf(view);
    Revision last = new Revision(state == null ? 0 : state.meta().revision(), Integer.MAX_VALUE);
    return scrub(view, last, bookmark, ScrubStep.Keys::new)
        .or(() -> scrub(view, last, bookmark, StoreVerifier::revisionsAfter));
  }

  private static Optional<ScrubStep.Finding> scrub(
      DiskView view,
      Revision last,
      VerificationCursor bookmark,
      Function<Bytes, ScrubStep.Position> table) {
    Position first = bookmark.beginScan();
    for (Bytes next = first == null ? null : first.next(); next != null; ) {
      ScrubStep step = ScrubStep.read(view, table.apply(next), last);
      if (step.finding() != null || !step.more()) {
        return Optional.ofNullable(step.finding());
      }
      Bytes from = next;
      if (step.end() instanceof ScrubStep.Revisions end) {
        next = new ByteWriter(16).putLong(end.after().main()).putLong(end.after().sub()).toBytes();
        bookmark.reached(end.after().main(), last.main(), next);
      } else {
        next = ((ScrubStep.Keys) step.end()).from();
        bookmark.reached(0, 0, next);
      }
      // Pages that form a cycle would look like progress forever.
      if (next.compareTo(from) <= 0) {
        throw new CorruptStoreException("the rows of a table do not ascend");
      }
    }
    return Optional.empty();
  }

  private static ScrubStep.Position revisionsAfter(Bytes key) {
    return new ScrubStep.Revisions(
        key.isEmpty() ? Revision.START : new Revision(key.longAt(0), (int) key.longAt(Long.BYTES)));
  }
}
