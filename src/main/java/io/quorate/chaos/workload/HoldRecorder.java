package io.quorate.chaos.workload;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.Request;
import io.quorate.chaos.history.Step;
import java.util.random.RandomGenerator;

/** Records what happens to one lock, permit or leadership that a client holds. */
record HoldRecorder(RecordingClient client, String lock, String key, long fence) {
  /** Records the acquisition, or that the client no longer relies on it. Thread-safe. */
  void held(boolean isHeld) {
    HistoryRecorder recorder = client.recorder();
    recorder.record(new Fact.LockUpdate(recorder.now(), client.name(), lock, fence, isHeld));
  }

  /** Writes if the key of the holder still exists. */
  void write(String target, String value) {
    client.invoke(Request.when(guard(), new Step.Write(target, fence + "." + value, 0)));
  }

  /** Removes the key behind the back of the recipe. Returns whether it is certainly gone. */
  boolean evict(RandomGenerator random) {
    evicted(false);
    boolean isGone = client.evict(guard(), random.nextBoolean());
    if (isGone) {
      evicted(true);
    }
    return isGone;
  }

  private void evicted(boolean isDone) {
    HistoryRecorder recorder = client.recorder();
    recorder.record(new Fact.Eviction(recorder.now(), client.name(), lock, fence, isDone));
  }

  private Comparison guard() {
    return new Comparison(key, Comparison.Field.CREATE, Long.toString(fence));
  }
}
