package io.quorate.tools.values;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The difference of two lists of lines, by the algorithm of Myers, "An O(ND) Difference Algorithm
 * and Its Variations".
 */
public final class LineDiff {
  /** Bounds time and memory. Beyond it, all between the common beginning and end is replaced. */
  static final int EDITS_MAX = 1_000;

  private static final int CONTEXT_LINES = 3;

  /**
   * A line.
   *
   * @param op {@code '-'} if it is only in the first list, {@code '+'} if only in the second, and a
   *     space if it is in both
   * @param from how many lines of the first list precede it
   * @param to how many lines of the second list precede it
   */
  public record Line(char op, int from, int to, String text) {}

  private LineDiff() {}

  /** All lines of both lists, in order. */
  public static List<Line> of(List<String> a, List<String> b) {
    int head = common(a, b, 0, 0);
    int tail = 0;
    while (head + tail < Math.min(a.size(), b.size())
        && a.get(a.size() - 1 - tail).equals(b.get(b.size() - 1 - tail))) {
      tail++;
    }
    String ops =
        " ".repeat(head)
            + edits(a.subList(head, a.size() - tail), b.subList(head, b.size() - tail))
            + " ".repeat(tail);
    List<Line> lines = new ArrayList<>();
    int from = 0;
    int to = 0;
    for (int at = 0; at < ops.length(); at++) {
      char op = ops.charAt(at);
      lines.add(new Line(op, from, to, op == '+' ? b.get(to) : a.get(from)));
      from += op == '+' ? 0 : 1;
      to += op == '-' ? 0 : 1;
    }
    return lines;
  }

  /** Whether the line at {@code at} differs, or is context for one that does. */
  public static boolean isNearChange(List<Line> all, int at) {
    return all
        .subList(Math.max(0, at - CONTEXT_LINES), Math.min(all.size(), at + CONTEXT_LINES + 1))
        .stream()
        .anyMatch(line -> line.op() != ' ');
  }

  private static int common(List<String> a, List<String> b, int x, int y) {
    int count = 0;
    while (x + count < a.size()
        && y + count < b.size()
        && a.get(x + count).equals(b.get(y + count))) {
      count++;
    }
    return count;
  }

  /**
   * The operation of each line. {@code reach[i]} of round {@code d} is how far into {@code a} a
   * path gets with {@code i} removals and {@code d - i} additions.
   */
  private static String edits(List<String> a, List<String> b) {
    Deque<int[]> rounds = new ArrayDeque<>();
    int[] before = {};
    for (int d = 0; d <= EDITS_MAX; d++) {
      int[] reach = new int[d + 1];
      for (int i = 0; i <= d; i++) {
        int x = d == 0 ? 0 : start(before, i);
        int y = x + d - 2 * i;
        int same = common(a, b, x, y);
        reach[i] = x + same;
        if (x + same >= a.size() && y + same >= b.size()) {
          return path(rounds, i, reach[i]);
        }
      }
      rounds.push(reach);
      before = reach;
    }
    return "-".repeat(a.size()) + "+".repeat(b.size());
  }

  private static boolean adds(int[] before, int i) {
    return i == 0 || (i < before.length && before[i - 1] < before[i]);
  }

  private static int start(int[] before, int i) {
    return adds(before, i) ? before[i] : before[i - 1] + 1;
  }

  /** Follows a path back through the earlier rounds, which come newest first. */
  private static String path(Deque<int[]> rounds, int removals, int end) {
    StringBuilder ops = new StringBuilder();
    int i = removals;
    int x = end;
    for (int[] before : rounds) {
      boolean adds = adds(before, i);
      ops.append(" ".repeat(x - start(before, i))).append(adds ? '+' : '-');
      i -= adds ? 0 : 1;
      x = before[i];
    }
    return ops.append(" ".repeat(x)).reverse().toString();
  }
}
