package io.quorate.chaos.workload;

import io.quorate.chaos.history.KeyState;
import io.quorate.client.LeaseState;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.client.recipe.LeaderLatch;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A candidate that records what its listener is told. As the leader it writes a key guarded by its
 * fencing token, and sometimes resigns, or loses its key or its lease.
 */
final class LatchWorkload extends ComebackWorkload<LeaderLatch> implements LeaderLatch.Listener {
  private static final String ELECTION = "latch/0";

  /** One of so many steps of a leader evicts it, and in one it resigns. */
  private static final int SOMETIMES = 6;

  /** The last leadership that the listener has recorded. */
  private volatile @Nullable Leadership reported;

  private long count;

  LatchWorkload(RecordingClient client, RandomGenerator random) {
    super(client, random, ELECTION + "/");
  }

  @Override
  LeaderLatch start(String value) {
    return LeaderLatch.start(client.client(), ELECTION, value, TTL, this);
  }

  @Override
  public void gained(Leadership leadership) {
    hold(leadership).held(true);
    reported = leadership;
  }

  @Override
  public void lost(LeaseState.Lost how) {
    Leadership last = reported;
    (last == null ? new HoldRecorder(client, ELECTION, "", 0) : hold(last)).held(false);
  }

  private HoldRecorder hold(Leadership leadership) {
    return new HoldRecorder(client, ELECTION, leadership.key().utf8(), leadership.fence());
  }

  @Override
  void use(LeaderLatch latch, KeyState row) {
    Leadership leadership = reported;
    if (leadership == null || !leadership.isHeld()) {
      return;
    }
    HoldRecorder hold = hold(leadership);
    int choice = random.nextInt(SOMETIMES);
    if (choice == 0) {
      hold.evict(random);
    } else if (choice == 1) {
      leadership.resign();
    }
    hold.write("locked/" + ELECTION, client.name() + "." + count++);
  }

  @Override
  CompletionStage<Void> closeAsync(LeaderLatch latch) {
    return latch.closeAsync();
  }
}
