package io.quorate.server.load;

import static org.assertj.core.api.Assertions.contentOf;

import io.grpc.Status;
import io.quorate.chaos.grammar.Call;
import io.quorate.net.peer.LinkLimits;
import io.quorate.node.config.MemoryLimits;
import io.quorate.server.load.Load.Format;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The documented refusals, each with the sizes at which a case may meet it. Anything else must be
 * answered as the model answers it. Thread-safe.
 */
final class Refusals {
  /** Each attempt must be explained by a new shortage of memory. */
  private static final int RETRIES_MAX = 6;

  /** More than a server adds to a request before it compares the size with its limit. */
  private static final int ENVELOPE_BYTES = 32;

  /** About the heap that a pair takes in a result, besides its bytes. */
  private static final int PAIR_HEAP_BYTES = 200;

  /** An otherwise idle member has room for a result of its heap divided by this. */
  private static final int RESULT_DIVISOR = 16;

  private final Capacity capacity;
  private final Sweep sweep;
  private final Map<Member, Long> shortages;
  private final List<String> met = new ArrayList<>();
  private int retries;

  Refusals(Capacity capacity, Sweep sweep, List<Member> members) {
    this.capacity = capacity;
    this.sweep = sweep;
    shortages = members.stream().collect(Collectors.toMap(each -> each, Refusals::shortagesOf));
  }

  private static long shortagesOf(Member member) {
    return member.metrics().sum("quorate_budget_refused_total")
        + contentOf(member.process.logFile().toFile())
            .lines()
            .filter(line -> line.contains("neither send their requests nor read"))
            .count();
  }

  /** Throws unless {@code member} has refused or ended something for lack of memory. */
  synchronized void permitRetry(Member member, Exception failure) {
    if (++retries > RETRIES_MAX || shortagesOf(member) == shortages.get(member)) {
      throw new AssertionError("attempt " + retries + " has failed: " + failure, failure);
    }
    met.add("retry after " + failure.getMessage());
  }

  /** Whether {@code status} refuses a request that exceeds a limit. Then it has had no effect. */
  synchronized boolean isOfRequest(Call call, Status status) {
    String text = String.valueOf(status.getDescription());
    long bytes = call.request().getSerializedSize();
    long heap = capacity.heapBytes();
    boolean isJson = sweep.calls().wire().format() == Format.JSON;
    long wireBytes = isJson ? Encoding.json(call.request()).length() : bytes;
    return note(
        text,
        (text.equals("etcdserver: request is too large")
                && Math.max(
                        bytes + ENVELOPE_BYTES - capacity.writeBytesMax(),
                        2L * sweep.data().keyBytes() - LinkLimits.WRITE_BYTES_MAX)
                    > 0)
            || (text.contains("key is too long")
                && sweep.data().keyBytes() > MemoryLimits.keyBytes(heap))
            || (text.contains("request is too large: at most")
                && bytes > MemoryLimits.writeBytes(heap))
            || (text.contains("too large for the heap")
                && wireBytes > MemoryLimits.writeBytes(heap) * (isJson ? 4 : 3) / 3)
            || (text.contains("message larger than max")
                && isJson
                && wireBytes > capacity.transport().httpBodyBytesMax()));
  }

  /** Whether {@code status} refuses a result that must be held in memory, and is too large. */
  synchronized boolean isOfResult(Call call, Status status) {
    String text = String.valueOf(status.getDescription());
    Sweep.Data data = sweep.data();
    // A large array may take twice its length; see Heap.sizeOf.
    long heapBytes = 2 * data.bytes() + (long) data.keys() * PAIR_HEAP_BYTES;
    boolean exceedsHeap = heapBytes > capacity.heapBytes() / RESULT_DIVISOR;
    boolean isHeld =
        call.method() == Call.Method.TXN
            || call.method() == Call.Method.LEASE_TIME_TO_LIVE
            || (call.method() == Call.Method.RANGE && sweep.read() == Sweep.Read.DESCENDING);
    return note(
        text,
        (text.matches(".*(response needs more than|was applied at revision).*")
                && isHeld
                && exceedsHeap)
            || (text.contains("exceed what the leader can forward")
                && (data.keyBytes() + 4L) * data.keys() + ENVELOPE_BYTES
                    > LinkLimits.REQUEST_BYTES_MAX));
  }

  private boolean note(String text, boolean isDocumented) {
    if (isDocumented) {
      met.add(text.replaceAll("\\d+", "N"));
    }
    return isDocumented;
  }

  @Override
  public synchronized String toString() {
    return met.isEmpty() ? "" : met.toString();
  }
}
