package io.quorate.server.load;

import io.quorate.server.load.Load.Format;
import io.quorate.server.load.Load.Transport;
import io.quorate.server.load.Load.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * One case of the sweep: keys are written, read and removed, while a live watch follows them. A
 * late watch then reads their history.
 *
 * @param varies the quantity whose size or count was drawn
 */
record Sweep(Quantity varies, Data data, Read read, End end, Reader calls, Watch live, Watch late) {
  private static final int MIB = 1 << 20;
  private static final int REVISION_BYTES_MAX = 20 * MIB;
  private static final int WATCHED_BYTES_MAX = 32 * MIB;
  private static final int KEYS_MAX = 70_000;
  private static final int USUAL_KEYS_MAX = 20_000;
  private static final int WATCHES_MAX = 5_000;
  private static final int VERSIONS_MAX = 1_100;

  /** Most numbers are at least their maximum divided by this. */
  private static final int LARGE_DIVISOR = 16;

  /** The prefix of a case, and the number of a key. */
  static final int KEY_BYTES_MIN = 16;

  /** About what the encoding adds to a key and its value. */
  private static final int PAIR_OVERHEAD_BYTES = 16;

  enum Quantity {
    KEY,
    VALUE,
    /** The bytes of a transaction, which are also those of its revision. */
    REQUEST,
    /** The puts of a transaction. */
    OPERATIONS,
    /** The bytes of all pairs: of the response to a read, and of the revision that removes them. */
    PAIRS,
    /** The keys of a range and of a lease. */
    KEYS,
    WATCHES,
    VERSIONS
  }

  /**
   * The keys of a case, which all have the same lease.
   *
   * @param requestBytes 0, or the size of the one request that writes them all; its last value is
   *     padded to that
   */
  record Data(int keys, int keyBytes, int valueBytes, int versions, int requestBytes) {
    long bytes() {
      return Math.max(requestBytes, (long) keys * (keyBytes + valueBytes + PAIR_OVERHEAD_BYTES));
    }
  }

  enum Read {
    BY_KEY,
    FIRST_VERSION,
    DESCENDING,
    IN_TRANSACTION,
    STREAMED,
    KEYS_OF_LEASE
  }

  /** How the keys are removed, in one revision. */
  enum End {
    DELETION,
    TRANSACTION,
    REVOCATION,
    EXPIRY
  }

  /**
   * A client.
   *
   * @param member the number of its member; one of three leads
   * @param isSlow whether it reads nothing while the member fills its buffers
   * @param prevKv whether it asks for previous pairs
   */
  record Reader(int member, Wire wire, boolean isSlow, boolean prevKv) {}

  /** A stream with {@code count} watches of all keys. */
  record Watch(Reader reader, int count, boolean fragment) {}

  static Sweep draw(Dice dice, Capacity capacity, Bounds bounds) {
    Quantity varies = dice.oneOf(Quantity.values());
    int watches = varies == Quantity.WATCHES ? near(dice, bounds.counts(), WATCHES_MAX) : 1;
    Data data = data(dice, varies, capacity, bounds, watches);
    if (watches == 1 && 6 * data.bytes() * data.versions() < WATCHED_BYTES_MAX) {
      watches = dice.oneOf(1, 3);
    }
    return of(dice, varies, data, watch(dice, watches), watch(dice, watches));
  }

  /**
   * For each two neighboring bounds from 1 MiB on, a deletion whose size lies between them. It is
   * watched as kube-apiserver watches: with previous values, and without fragments.
   */
  static List<Sweep> betweenBounds(Dice dice, Bounds bounds) {
    List<Sweep> cases = new ArrayList<>();
    for (int lower : bounds.sizes().subMap(MIB, REVISION_BYTES_MAX / 2).keySet()) {
      int bytes = (lower + bounds.sizes().higherKey(lower)) / 2;
      int valueBytes = dice.oneOf(2_000, 20_000, 200_000);
      Data data = new Data(bytes / valueBytes, KEY_BYTES_MIN, valueBytes, 1, 0);
      Watch live = new Watch(reader(dice, true, true), 2, false);
      Watch late = new Watch(reader(dice, true, true), 1, false);
      End end = dice.oneOf(End.DELETION, End.TRANSACTION, End.REVOCATION);
      cases.add(
          new Sweep(
              Quantity.PAIRS, data, Read.BY_KEY, end, reader(dice, false, false), live, late));
    }
    return cases;
  }

  /** Vitastor writes the statistics of all its volumes in one transaction, and watches them. */
  static Sweep ofVitastor(Transport transport) {
    Reader calls = new Reader(0, new Wire(Transport.HTTP1, Format.JSON, false), false, false);
    Watch watch =
        new Watch(new Reader(0, new Wire(transport, Format.JSON, false), false, false), 1, false);
    Data data = new Data(12_000, KEY_BYTES_MIN, 380, 2, 1);
    return new Sweep(Quantity.OPERATIONS, data, Read.BY_KEY, End.DELETION, calls, watch, watch);
  }

  private static Sweep of(Dice dice, Quantity varies, Data data, Watch live, Watch late) {
    // The shortest lease of these members lasts 15 s.
    End end =
        dice.percent(2) ? End.EXPIRY : dice.oneOf(End.DELETION, End.TRANSACTION, End.REVOCATION);
    boolean listsLease = varies == Quantity.KEYS && dice.percent(40);
    Read read = listsLease ? Read.KEYS_OF_LEASE : dice.oneOf(Read.values());
    return new Sweep(varies, data, read, end, reader(dice, false, dice.percent(60)), live, late);
  }

  private static Data data(
      Dice dice, Quantity varies, Capacity capacity, Bounds bounds, int watches) {
    int requestMax = capacity.transport().requestBytesMax() / 10 * 11;
    int keyBytes = KEY_BYTES_MIN;
    return switch (varies) {
      case KEY -> {
        int bytes = Math.max(keyBytes, near(dice, bounds.sizes(), requestMax));
        int keys = dice.logarithmic(Math.max(1, Math.min(2_000, 4 * MIB / bytes)));
        yield new Data(keys, bytes, dice.logarithmic(1_000), dice.oneOf(1, 2), 0);
      }
      case VALUE -> new Data(1, keyBytes, near(dice, bounds.sizes(), requestMax), 2, 0);
      case REQUEST -> {
        int bytes = near(dice, bounds.sizes(), requestMax);
        int keys =
            dice.logarithmic(
                Math.min(capacity.txnOpsMax, 1 + Math.min(bytes / 100, USUAL_KEYS_MAX)));
        yield new Data(keys, keyBytes, Math.max(0, bytes / keys - 50), dice.oneOf(1, 2), bytes);
      }
      case OPERATIONS -> {
        int keys = near(dice, bounds.counts(), Math.min(KEYS_MAX, 2 * capacity.txnOpsMax));
        int valueBytes = dice.logarithmic(Math.max(1, Math.min(1_000, requestMax / 2 / keys)));
        yield new Data(keys, keyBytes, valueBytes, dice.oneOf(1, 2), 1);
      }
      case PAIRS -> pairs(dice, near(dice, bounds.sizes(), REVISION_BYTES_MAX));
      case KEYS ->
          new Data(
              near(dice, bounds.counts(), KEYS_MAX),
              keyBytes + dice.logarithmic(200),
              dice.logarithmic(100),
              1,
              0);
      case WATCHES -> {
        int bytes =
            near(
                dice,
                bounds.sizes(),
                Math.min(REVISION_BYTES_MAX, WATCHED_BYTES_MAX / 2 / watches));
        yield pairs(dice, bytes);
      }
      case VERSIONS -> {
        int versions = near(dice, bounds.counts(), VERSIONS_MAX);
        int valueBytes =
            near(dice, bounds.sizes(), Math.min(MIB, WATCHED_BYTES_MAX / 2 / versions));
        yield new Data(1, keyBytes, valueBytes, versions, 0);
      }
    };
  }

  private static Data pairs(Dice dice, int bytes) {
    int overhead = KEY_BYTES_MIN + PAIR_OVERHEAD_BYTES;
    int keysMax = Math.max(1, Math.min(USUAL_KEYS_MAX, bytes / overhead));
    int keys = Math.max(1 + bytes / MIB, dice.logarithmic(keysMax));
    return new Data(keys, KEY_BYTES_MIN, Math.max(0, bytes / keys - overhead), 1, 0);
  }

  /**
   * A number from 1 to {@code max}: on a logarithmic scale, or near a bound. Some bounds apply to
   * an encoding or to the heap, so the distance varies as well.
   */
  private static int near(Dice dice, NavigableMap<Integer, String> bounds, int max) {
    // Most bounds are small, but the large ones have more paths between them.
    int min = dice.percent(40) ? 1 : Math.max(1, max / LARGE_DIVISOR);
    List<Integer> reachable = List.copyOf(bounds.subMap(min, true, max, true).keySet());
    if (reachable.isEmpty() || dice.percent(30)) {
      return dice.logarithmic(min, max);
    }
    int bound = dice.among(reachable);
    int distance = dice.percent(50) ? dice.between(0, 1) : dice.logarithmic(1 + bound / 4);
    return Math.max(1, Math.min(max, bound + dice.oneOf(-distance, distance)));
  }

  private static Watch watch(Dice dice, int count) {
    return new Watch(reader(dice, true, dice.percent(70)), count, dice.percent(40));
  }

  private static Reader reader(Dice dice, boolean isWatch, boolean prevKv) {
    Wire grpc = new Wire(Transport.HTTP2, Format.GRPC, false);
    Wire json = new Wire(Transport.HTTP1, Format.JSON, false);
    Wire web = new Wire(Transport.HTTP1, Format.GRPC_WEB, false);
    Wire socket = new Wire(Transport.WEB_SOCKET, Format.JSON, false);
    Wire wire = dice.oneOf(grpc, grpc, json, web, isWatch ? socket : json);
    return new Reader(dice.between(0, 2), wire, dice.percent(35), prevKv);
  }
}
