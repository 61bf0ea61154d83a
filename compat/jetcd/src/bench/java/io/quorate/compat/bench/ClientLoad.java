package io.quorate.compat.bench;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The process of one measured client. It executes the commands that {@code compat/jetcd/bench} writes to
 * its standard input, and answers each with a line that begins with {@code figures} or {@code
 * failed}. The class name of a {@link BenchmarkClient} selects the client.
 */
public final class ClientLoad {
  private static final long FIRST_SECONDS_MAX = 30;

  private ClientLoad() {}

  /**
   * Runs the process.
   *
   * @param args the class name of the subject, the client URL of the member, and {@code once} to
   *     exit after the first response
   */
  public static void main(String[] args) throws Exception {
    long begin = System.nanoTime();
    BenchmarkClient subject =
        (BenchmarkClient) Class.forName(args[0]).getConstructor(String.class).newInstance(args[1]);
    boolean isOnce = args.length > 2 && args[2].equals("once");
    if (!isOnce) {
      for (int i = 0; i < BenchmarkClient.KEYS; i++) {
        subject.put(i).get(FIRST_SECONDS_MAX, TimeUnit.SECONDS);
      }
    }
    Object answer = subject.get().get(FIRST_SECONDS_MAX, TimeUnit.SECONDS);
    double millis = (System.nanoTime() - begin) / 1e6;
    if (!subject.holdsValue(answer)) {
      throw new IllegalStateException("another value was read: " + answer);
    }
    CommandHandler.printFigures(String.format(Locale.ROOT, "first=%.1f", millis));
    if (!isOnce) {
      CommandHandler.serve(words -> done(subject, words));
    }
    // Exits at once, since the time that a client needs to end its threads is not measured.
    Runtime.getRuntime().halt(0);
  }

  private static String done(BenchmarkClient subject, String[] words) throws Exception {
    return switch (words[0]) {
      case "get", "put" -> calls(subject, words);
      case "watch" -> WatchLoad.run(subject, Long.parseLong(words[1]), Long.parseLong(words[2]));
      case "leases" ->
          new LeaseLoad(subject)
              .hold(
                  Integer.parseInt(words[1]),
                  Integer.parseInt(words[2]),
                  Integer.parseInt(words[3]));
      default -> throw new IllegalArgumentException("no such word: " + words[0]);
    };
  }

  /** The command is {@code get|put block|chain callers seconds}. */
  private static String calls(BenchmarkClient subject, String[] words) throws Exception {
    CallLoad load = new CallLoad(subject, words[0].equals("put"), Double.parseDouble(words[3]));
    return words[1].equals("block") ? load.blocking() : load.chained(Integer.parseInt(words[2]));
  }
}
