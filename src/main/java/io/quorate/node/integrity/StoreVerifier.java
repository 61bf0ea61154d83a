package io.quorate.node.integrity;

import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.platform.isolation.Isolation;
import io.quorate.storage.lmdb.ChecksumVerifier;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.MetaRows;
import io.quorate.storage.lmdb.NativeLibraries;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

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

  /** The time-out of the process. A terabyte takes less at 100 MiB a second. */
  private static final long HOURS_MAX = 3;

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
    return verify(storeDir, mapBytes, false);
  }

  /** Like {@link #verify(Path, long)}, but with {@link StoreCopyCheck} instead of the scrub. */
  public static Optional<Damage> verifyCopy(Path storeDir, long mapBytes) throws IOException {
    return verify(storeDir, mapBytes, true);
  }

  private static Optional<Damage> verify(Path storeDir, long mapBytes, boolean isCopy)
      throws IOException {
    Process process =
        new ProcessBuilder(commandLine(storeDir, mapBytes, isCopy))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      process.getOutputStream().close();
      if (!process.waitFor(HOURS_MAX, TimeUnit.HOURS)) {
        throw new IOException("the store cannot be verified in " + HOURS_MAX + " hours");
      }
      byte[] output = process.getInputStream().readNBytes(TEXT_BYTES_MAX);
      return damage(process.exitValue(), new String(output, StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while the store was verified");
    } finally {
      process.destroyForcibly();
    }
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

  private static List<String> commandLine(Path storeDir, long mapBytes, boolean isCopy) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(HEAP, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // A crash is an expected result, so it needs no report in the working directory.
    command.addAll(List.of("-XX:+SuppressFatalErrorMessage", "-XX:-CreateCoredumpOnCrash"));
    command.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    command.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
    command.addAll(NativeLibraries.jvmOptions());
    command.addAll(Isolation.javaArguments(StoreVerifier.class.getName()));
    command.addAll(List.of(storeDir.toString(), Long.toString(mapBytes), Boolean.toString(isCopy)));
    return command;
  }

  /**
   * The main method of the process; the arguments are the directory of the store, the address space
   * to reserve, and whether the store is a copy.
   */
  public static void main(String[] args) {
    System.exit(
        run(Path.of(args[0]), Long.parseLong(args[1]), Boolean.parseBoolean(args[2]), System.out));
  }

  private static int run(Path storeDir, long mapBytes, boolean isCopy, PrintStream out) {
    out.println(BEGUN);
    out.flush();
    try {
      ScrubStep.Finding finding =
          ChecksumVerifier.verify(
                  storeDir, mapBytes, isCopy ? StoreVerifier::contradiction : StoreVerifier::scrub)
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
  static boolean provesDamage(RuntimeException failure) {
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

  private static Optional<ScrubStep.Finding> contradiction(DiskView view) {
    return Optional.ofNullable(MetaRows.stateOf(view))
        .flatMap(state -> StoreCopyCheck.contradiction(state.meta(), view))
        .map(what -> new ScrubStep.Finding(what, false));
  }

  /** The first finding of a whole pass of the scrub. */
  private static Optional<ScrubStep.Finding> scrub(DiskView view) {
    MetaRows.DiskState state = MetaRows.stateOf(view);
    Revision last = new Revision(state == null ? 0 : state.meta().revision(), Integer.MAX_VALUE);
    for (ScrubStep.Position first :
        List.of(new ScrubStep.Keys(Bytes.EMPTY), new ScrubStep.Revisions(Revision.START))) {
      ScrubStep step = ScrubStep.read(view, first, last);
      while (step.more() && step.finding() == null) {
        step = ScrubStep.read(view, step.end(), last);
      }
      if (step.finding() != null) {
        return Optional.of(step.finding());
      }
    }
    return Optional.empty();
  }
}
