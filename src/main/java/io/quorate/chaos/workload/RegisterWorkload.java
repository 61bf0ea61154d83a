package io.quorate.chaos.workload;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Reply;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import java.util.HashMap;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Registers with read, write, remove and compare-and-swap. All clients share a few keys for some
 * seconds and then move on to new ones. This gives contention, but keeps the history of each key
 * short enough for the linearizability checker.
 */
final class RegisterWorkload implements Workload {
  private static final int KEYS_AT_A_TIME = 4;
  private static final long KEYS_CHANGE_NANOS = 5_000_000_000L;

  private final RecordingClient client;
  private final RandomGenerator random;
  private final HashMap<String, String> seen = new HashMap<>();
  private long count;

  RegisterWorkload(RecordingClient client, RandomGenerator random) {
    this.client = client;
    this.random = random;
  }

  private String nextKey() {
    long period = client.recorder().now() / KEYS_CHANGE_NANOS;
    return "register/" + period + "/" + random.nextInt(KEYS_AT_A_TIME);
  }

  /** The step of a client that only reads. */
  void read() {
    client.invoke(Request.of(new Step.Read(nextKey())));
  }

  @Override
  public void step() {
    String key = nextKey();
    String value = client.name() + "." + count++;
    int roll = random.nextInt(100);
    if (roll < 45) {
      Request read = Request.of(new Step.Read(key));
      readAndRemember(key, roll < 3 ? read.asSerializable() : read);
    } else if (roll < 70) {
      client.invoke(Request.of(new Step.Write(key, value, 0)));
    } else if (roll < 75) {
      client.invoke(Request.of(new Step.Delete(key)));
    } else {
      String last = seen.get(key);
      Comparison compare =
          last == null
              ? new Comparison(key, Comparison.Field.CREATE, "0")
              : new Comparison(key, Comparison.Field.VALUE, last);
      client.invoke(Request.when(compare, new Step.Write(key, value, 0)));
    }
  }

  private void readAndRemember(String key, Request request) {
    Optional<Reply> reply = client.invoke(request);
    if (reply.isPresent()) {
      Optional<KeyState> row = OperationMapper.first(reply.get());
      row.ifPresentOrElse(found -> seen.put(key, found.value()), () -> seen.remove(key));
    }
    if (seen.size() > KEYS_AT_A_TIME * 2) {
      seen.clear();
    }
  }
}
