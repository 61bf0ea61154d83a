package io.quorate.tools.console;

import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.console.Sample.Read;
import io.quorate.tools.console.Sample.Up;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The recent rates and latencies of each member, and the changes of leader. Thread-safe. */
final class Timeline {
  static final int POINTS_MAX = 450;
  static final int LEADER_CHANGES_MAX = 50;

  /** A write takes extra samples, and a rate over a few milliseconds would be a spike. */
  private static final long INTERVAL_MILLIS_MIN = 1_000;

  private static final List<String> SERIES =
      List.of(
          "reads",
          "writes",
          "proposals",
          "readMillis",
          "writeMillis",
          "fsyncMillis",
          "commitMillis",
          "receivedBytes",
          "sentBytes",
          "heapBytes",
          "dbBytes");

  /** The value of each series for each member. */
  private record Point(long millis, Map<Long, Map<String, Double>> members) {
    double value(long member, String series) {
      return members.getOrDefault(member, Map.of()).getOrDefault(series, Double.NaN);
    }
  }

  private final Deque<Point> points = new ArrayDeque<>();
  private final Deque<Json> leaderChanges = new ArrayDeque<>();
  private Map<Long, Metrics> earlier = Map.of();
  private StatusResponse last = StatusResponse.getDefaultInstance();

  synchronized void add(Sample sample) {
    Point previous = points.peekLast();
    if (previous == null || Math.abs(sample.millis() - previous.millis()) >= INTERVAL_MILLIS_MIN) {
      addPoint(sample);
    }
    sample.newest().ifPresent(status -> noteLeader(sample.millis(), status));
  }

  private void addPoint(Sample sample) {
    Map<Long, Metrics> pages = new HashMap<>();
    Map<Long, Map<String, Double>> values = new HashMap<>();
    for (Up up : sample.up().toList()) {
      long id = up.member().getID();
      Map<String, Double> own = new HashMap<>();
      own.put("dbBytes", (double) up.status().getDbSizeInUse());
      if (up.scrape() instanceof Read read) {
        pages.put(id, read.metrics());
        own.put("heapBytes", read.heapBytes());
        Metrics before = earlier.get(id);
        if (before != null) {
          own.putAll(read.metrics().since(before));
        }
      }
      values.put(id, own);
    }
    earlier = pages;
    // The times of a plot must ascend, even if the clock is set back.
    points.removeIf(point -> point.millis() >= sample.millis());
    points.addLast(new Point(sample.millis(), values));
    if (points.size() > POINTS_MAX) {
      points.removeFirst();
    }
  }

  /** Candidates raise the term again and again, which is no change while there is no leader. */
  private void noteLeader(long millis, StatusResponse now) {
    boolean isReelected = now.getLeader() != 0 && now.getRaftTerm() > last.getRaftTerm();
    if (last.hasHeader() && (now.getLeader() != last.getLeader() || isReelected)) {
      Json change = new Json().integer("time", millis).integer("term", now.getRaftTerm());
      if (last.getLeader() != 0) {
        change.id("from", last.getLeader());
      }
      leaderChanges.addFirst(now.getLeader() == 0 ? change : change.id("to", now.getLeader()));
      if (leaderChanges.size() > LEADER_CHANGES_MAX) {
        leaderChanges.removeLast();
      }
    }
    last = now;
  }

  /** The series of a member after the time {@code since}, up to and including {@code until}. */
  synchronized Json series(long member, long since, long until) {
    List<Point> wanted =
        points.stream().filter(point -> point.millis() > since && point.millis() <= until).toList();
    Json json =
        new Json().numbers("time", wanted.stream().map(point -> point.millis() / 1e3).toList());
    for (String name : SERIES) {
      json.numbers(name, wanted.stream().map(point -> point.value(member, name)).toList());
    }
    return json;
  }

  /** Newest first. */
  synchronized List<Json> leaderChanges() {
    return List.copyOf(leaderChanges);
  }
}
