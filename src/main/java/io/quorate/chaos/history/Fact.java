package io.quorate.chaos.history;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Something observed during a run. Each fact is one line of the history. */
public sealed interface Fact {
  /** The name of the client that reads the final revision, after all workloads have ended. */
  String FINAL = "final";

  /**
   * The time of the fact, or its begin, in nanoseconds since the run began; 0 for the run itself.
   */
  long at();

  /** Returns the time from begin to end; both are equal for an instant. */
  default Span span() {
    return new Span(at(), at());
  }

  /**
   * The options of the run; the first of all facts.
   *
   * @param seed the seed of the faults and of the clients
   * @param target a description of the cluster for people
   * @param members the names of the members at the beginning
   * @param options the flags of the command line
   */
  record Run(long seed, String target, List<String> members, Map<String, String> options)
      implements Fact {
    /** Copies the collections. */
    public Run {
      members = List.copyOf(members);
      options = Map.copyOf(options);
    }

    @Override
    public long at() {
      return 0;
    }
  }

  /**
   * A request of a client, and its outcome. A client has at most one request in flight.
   *
   * @param client the name of the workload, a dash and a number
   * @param member the member that got the request; empty if the client chose one
   * @param span from the invocation to the answer, or to the time-out
   * @param request the request
   * @param outcome whether it took effect
   * @param reply the answer; present if and only if the outcome is {@link OperationOutcome#DONE}
   * @param error the error of other outcomes; else empty
   */
  record Operation(
      String client,
      String member,
      Span span,
      Request request,
      OperationOutcome outcome,
      Optional<Reply> reply,
      String error)
      implements Fact {
    /** Checks that outcome and answer match. */
    public Operation {
      if (reply.isPresent() != (outcome == OperationOutcome.DONE)) {
        throw new IllegalArgumentException(outcome + " with the answer " + reply);
      }
    }

    @Override
    public long at() {
      return span.begin();
    }

    /** Returns the workload: the name of the client without dash and number. */
    public String workload() {
      int dash = client.lastIndexOf('-');
      return dash < 0 ? client : client.substring(0, dash);
    }

    /** Returns the executed steps in order; empty without an answer. */
    public List<Step> stepsDone() {
      return reply
          .map(r -> r.succeeded() ? request.success() : request.failure())
          .orElse(List.of());
    }
  }

  /**
   * A watch was opened, for the first time or after a {@link WatchEnded}.
   *
   * @param at the time
   * @param watcher the name of the watcher
   * @param member the watched member; empty if the client chose one
   * @param prefix the prefix of the watched keys
   * @param from the start revision; 0 for the current one
   * @param withPrevious whether events include the previous key-value
   */
  record WatchOpened(
      long at, String watcher, String member, String prefix, long from, boolean withPrevious)
      implements Fact {}

  /**
   * A watcher received a message.
   *
   * @param revision all events up to this revision are delivered with this message
   * @param events the events in their order; empty for a bookmark
   */
  record WatchMessage(long at, String watcher, long revision, List<Event> events) implements Fact {
    /** Copies the list. */
    public WatchMessage {
      events = List.copyOf(events);
    }
  }

  /**
   * A watch event.
   *
   * @param row the key afterwards; for a removal only key and revision are valid
   * @param isRemoval whether the key was removed
   * @param previous the key before, if the watch asked for it and it existed
   */
  record Event(KeyState row, boolean isRemoval, Optional<KeyState> previous) {}

  /**
   * A watch ended. Another {@link WatchOpened} may follow.
   *
   * @param why the error
   * @param compacted the compact revision if that is the reason; else 0
   */
  record WatchEnded(long at, String watcher, String why, long compacted) implements Fact {}

  /**
   * The state of a lease changed, as its holder knows it.
   *
   * @param lease the lease ID
   * @param key the attached key
   * @param what the change
   * @param ttlNanos for a grant or renewal, how long after {@code at} the lease lives at least: its
   *     TTL, counted from the request; else 0
   */
  record LeaseUpdate(long at, long lease, String key, LeaseChange what, long ttlNanos)
      implements Fact {}

  /** A change of a lease. */
  enum LeaseChange {
    /** The holder got the lease and has not requested anything else yet. */
    GRANTED,
    /** A member confirmed a keep-alive. */
    RENEWED,
    /** The holder no longer relies on the lease. */
    LOST,
    /** The holder is about to abandon or revoke it. */
    ABANDONED
  }

  /**
   * A client acquired a lock, or no longer relies on it.
   *
   * @param client the name of the client
   * @param lock the name of the lock
   * @param fence the fencing token, greater than those of earlier holders
   * @param isHeld whether the client acquired the lock
   */
  record LockUpdate(long at, String client, String lock, long fence, boolean isHeld)
      implements Fact {}

  /**
   * The {@link LockUpdate} with this client, lock and fencing token is not exclusive.
   *
   * @param holdersMax the most holders at a time, including this one: the permits of a semaphore,
   *     or {@link Integer#MAX_VALUE} for a reader
   */
  record LockShared(long at, String client, String lock, long fence, int holdersMax)
      implements Fact {}

  /**
   * The key of a holder is deleted, or its lease is revoked, without telling its recipe.
   *
   * @param isDone false before the request is sent; true when the key is certainly gone
   */
  record Eviction(long at, String client, String lock, long fence, boolean isDone)
      implements Fact {}

  /**
   * A client wants a registration or a candidacy to exist, or has closed it.
   *
   * @param prefix the prefix of its key, which the client lists
   * @param value the value of the key, which replaces the client's earlier ones
   * @param isWanted true before the recipe gets the value; false when its close has succeeded
   */
  record Presence(long at, String client, String prefix, String value, boolean isWanted)
      implements Fact {}

  /**
   * A client has added 1 to the counter.
   *
   * @param value the number after the increment, if the outcome is {@link OperationOutcome#DONE}
   */
  record Increment(Span span, String client, OperationOutcome outcome, long value) implements Fact {
    @Override
    public long at() {
      return span.begin();
    }
  }

  /** A client has appended the job with this id to the queue. */
  record Offer(Span span, String client, String job) implements Fact {
    @Override
    public long at() {
      return span.begin();
    }
  }

  /**
   * A call of an application under test, as its proxy saw it.
   *
   * @param span from the request to the member's response, which the application may have missed
   * @param request the request for people
   * @param result the response or the error for people
   * @param isLate whether a fault held the request back until the instance had lost its leases
   */
  record Call(
      Span span,
      String instance,
      String request,
      OperationOutcome outcome,
      String result,
      boolean isLate)
      implements Fact {
    @Override
    public long at() {
      return span.begin();
    }
  }

  /**
   * A lease of an application under test.
   *
   * @param span from its grant to its last renewal or its revocation
   */
  record LeaseUse(Span span, String instance, long lease, long ttlSeconds, boolean isRevoked)
      implements Fact {
    @Override
    public long at() {
      return span.begin();
    }
  }

  /** An event that a test has recorded. */
  record Note(long at, String instance, String text) implements Fact {}

  /**
   * The nemesis injected a fault.
   *
   * @param span from its injection until it was ended
   * @param kind the kind, as in {@code --faults}
   * @param targets the affected members
   * @param isProven whether there is evidence that it took effect
   * @param evidence the evidence, or why there is none
   */
  record Fault(Span span, String kind, List<String> targets, boolean isProven, String evidence)
      implements Fact {
    /** Copies the list. */
    public Fault {
      targets = List.copyOf(targets);
    }

    @Override
    public long at() {
      return span.begin();
    }
  }

  /** A member named the leader of a term; the name is empty if it knows none. */
  record Leader(long at, String member, String leader, long term) implements Fact {}

  /** The HashKV of a member up to a revision. */
  record Hash(long at, String member, long revision, long compacted, long hash) implements Fact {}

  /** All keys of a member after the end of all faults and workloads. */
  record State(long at, String member, long revision, List<KeyState> rows) implements Fact {
    /** Copies the list. */
    public State {
      rows = List.copyOf(rows);
    }
  }

  /**
   * A client has checked a guarantee itself.
   *
   * @param promise the guarantee in a few words
   * @param count how many answers it has checked
   * @param violation what was wrong with an answer of {@code member}; else empty
   */
  record Checked(long at, String member, String promise, long count, String violation)
      implements Fact {}

  /**
   * The harness has read what a member has logged since the last reading.
   *
   * @param quarantine the first line that reports damage or a quarantine; else empty
   */
  record LogRead(long at, String member, String quarantine) implements Fact {}

  /** A member has logged an internal error while it served a client; {@code line} is the first. */
  record ErrorLogged(long at, String member, String line) implements Fact {}

  /**
   * The end of the run, and the last fact. Without it the history is inconclusive.
   *
   * @param isComplete whether the run completed
   * @param why what went wrong; else empty
   */
  record End(long at, boolean isComplete, String why) implements Fact {}
}
