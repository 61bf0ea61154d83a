package io.quorate.simulator.client;

import io.quorate.base.SeededRandom;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.WatchRequest;
import io.quorate.core.watch.WatchSink;
import io.quorate.node.watch.WatchActor;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.World;
import io.quorate.simulator.check.EventHistory;
import io.quorate.simulator.check.InvariantChecker;
import io.quorate.simulator.member.SimNode;
import io.quorate.simulator.member.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that watches a range during the whole run. It moves to another member when its own one
 * ends, and must receive every change of the range exactly once and in order, or an error that the
 * change is compacted. When it moves by choice, it may begin another watch.
 */
public final class SimWatcher {
  private static final long ROOM_BYTES = 600;
  private static final int RESPONSE_BYTES = 400;

  /** The size of one part of a large revision, in bytes of events. */
  private static final long PART_BYTES_MAX = 700;

  private final VirtualTime time;
  private final SeededRandom random;
  private final SimStats stats;
  private final InvariantChecker invariants;
  private final Supplier<@Nullable SimNode> pick;
  private final EventHistory history;
  private final Supplier<@Nullable WatchRequest> others;
  private WatchRequest watch;
  private @Nullable Stream stream;
  // The revision up to which every change of the range was received.
  private long seen = 1;

  /** A watcher of {@code range}, until {@code others} has a watch for it. */
  public SimWatcher(
      KeyRange range,
      Supplier<@Nullable WatchRequest> others,
      World world,
      Supplier<@Nullable SimNode> pick) {
    this.watch = WatchRequest.of(range, seen + 1);
    this.others = others;
    this.history = world.invariants().model().history();
    this.time = world.time();
    this.random = world.random();
    this.stats = world.stats();
    this.invariants = world.invariants();
    this.pick = pick;
  }

  public void start() {
    connect();
    time.after(random.nextInt(2_000) * VirtualTime.MILLIS, this::wander);
  }

  /** Whether the watcher has received every change. */
  public boolean isUpToDate() {
    return history.next(watch, seen) == 0;
  }

  private void wander() {
    if (stream != null) {
      stream.close();
      WatchRequest other = others.get();
      if (other != null) {
        watch = other;
        seen = other.startRevision() - 1;
      }
    }
    time.after(random.nextInt(5_000) * VirtualTime.MILLIS, this::wander);
  }

  private void connect() {
    SimNode next = pick.get();
    if (next == null) {
      time.after(100 * VirtualTime.MILLIS, this::connect);
      return;
    }
    stream = new Stream(next);
    stream.open(new WatchRequest(watch.watchId(), watch.range(), seen + 1, watch.options()));
  }

  /** One connection to one member. */
  private final class Stream implements WatchSink {
    private final long id = random.nextLong();
    private final SimNode node;
    private final SimProcess process;
    private final boolean isPrompt = random.chance(500);
    private long room = isPrompt ? Long.MAX_VALUE / 2 : ROOM_BYTES;
    private boolean armed;
    private boolean wasSynced;
    private long header;

    Stream(SimNode node) {
      this.node = node;
      this.process = node.process();
    }

    void open(WatchRequest request) {
      if (node.takesClients()) {
        tell(new WatchActor.Open(id, this));
        tell(new WatchActor.Create(id, request));
      }
      poll();
    }

    private void poll() {
      if (!process.isUp() || !node.takesClients()) {
        close();
      } else if (stream == this) {
        tell(new WatchActor.RequestProgress(id));
        time.after(200 * VirtualTime.MILLIS, this::poll);
      }
    }

    private void tell(WatchActor.Command command) {
      if (process.isUp()) {
        node.node().watches().tell(command);
      }
    }

    void close() {
      if (stream == this) {
        tell(new WatchActor.Close(id));
        stream = null;
        stats.count(SimFault.WATCH_RECONNECT);
        time.after(random.nextInt(300) * VirtualTime.MILLIS, SimWatcher.this::connect);
      }
    }

    @Override
    public long writableBytes() {
      if (room <= 0 && !armed) {
        armed = true;
        stats.count(SimFault.SLOW_WATCHER);
        time.after(random.nextInt(800) * VirtualTime.MILLIS, this::read);
      }
      return room;
    }

    @Override
    public boolean reserve(long bytes) {
      return true;
    }

    @Override
    public void release(long bytes) {}

    private void read() {
      armed = false;
      room = ROOM_BYTES;
      tell(new WatchActor.Writable(id));
    }

    @Override
    public long responseBytes() {
      return RESPONSE_BYTES;
    }

    @Override
    public void send(Delivery delivery) {
      if (stream == this) {
        time.guard(() -> receive(delivery));
      }
    }

    private void receive(Delivery delivery) {
      if (delivery instanceof Delivery.Events events) {
        room -= 100L * events.events().size() * events.count();
        see(events.events());
        checkHeader(events.revision(), seen);
      } else if (delivery instanceof Delivery.Created created) {
        header = created.revision();
      } else if (delivery instanceof Delivery.Stored stored) {
        checkHeader(stored.revision(), stored.first().main());
        readStored(stored);
      } else if (delivery instanceof Delivery.Progress progress) {
        wasSynced = true;
        long next = history.next(watch, seen);
        invariants.check(
            next == 0 || next > progress.revision(),
            "progress %d before %d was seen",
            progress.revision(),
            next);
      } else if (delivery instanceof Delivery.Compacted compacted) {
        invariants.check(
            compacted.compactRevision() > seen,
            "compacted at %d, but %d was seen",
            compacted.compactRevision(),
            seen);
        invariants.check(
            !isPrompt || !wasSynced || process.hasReceivedSnapshot() || node.needsRepair(),
            "%d cancels a watch that has kept up",
            node.id);
        stats.count(SimFault.WATCH_COMPACTED);
        seen = compacted.compactRevision() - 1;
        close();
      }
    }

    /** A client may end its replay at the event that has the revision of the header. */
    private void checkHeader(long revision, long lastEvent) {
      long least = Math.max(header, lastEvent);
      invariants.check(revision >= least, "a header names %d after %d", revision, least);
      header = revision;
    }

    /** Reads the events of a large revision part by part, as the handler of a stream does. */
    private void readStored(Delivery.Stored stored) {
      long revision = stored.first().main();
      node.tryRead(
              view -> {
                long compacted =
                    node.node().readAccess().holds().compactedFor(revision, view.compacted());
                if (revision < compacted) {
                  return new Delivery.Compacted(stored.watchId(), compacted);
                }
                stats.count(SimFault.STORED_EVENTS);
                List<Event> events = new ArrayList<>();
                boolean withPrevious = stored.options().prevKv() && revision > compacted;
                for (Revision from = stored.first(); from != null; ) {
                  EventReader.Part part = stored.read(view, from, withPrevious, PART_BYTES_MAX);
                  events.addAll(part.events());
                  from = part.next();
                }
                room -= 100L * events.size();
                see(events);
                return stored;
              })
          .ifPresentOrElse(
              result -> {
                if (result != stored) {
                  receive(result);
                }
              },
              this::close);
    }

    private void see(List<Event> events) {
      int from = 0;
      while (from < events.size()) {
        long revision = events.get(from).revision();
        int to = from;
        while (to < events.size() && events.get(to).revision() == revision) {
          to++;
        }
        long next = history.next(watch, seen);
        invariants.check(
            revision > seen && (next == 0 || next >= revision),
            "a watch receives %d after %d, expected %d",
            revision,
            seen,
            next);
        List<EventHistory.Change> received =
            events.subList(from, to).stream().map(EventHistory.Change::of).toList();
        List<EventHistory.Change> expected = history.expected(watch, revision, received);
        invariants.check(
            received.equals(expected),
            "a watch receives other events at %d than the model has:%n%s%ninstead of %s",
            revision,
            received,
            expected);
        stats.events += to - from;
        seen = revision;
        from = to;
      }
    }
  }
}
