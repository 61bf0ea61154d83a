package io.quorate.net.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.threads.ConnectionGuard;
import io.quorate.testkit.InternalErrorCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class PendingCallsTest {
  private final List<Runnable> scheduled = new ArrayList<>();
  private final PendingCalls calls = new PendingCalls(scheduled::add);
  private final List<Long> ticks = new ArrayList<>();

  private final class Call extends PendingCalls.Entry {
    private boolean settled;

    @Override
    Executor guard() {
      return ConnectionGuard.detached();
    }

    @Override
    boolean isSettled() {
      return settled;
    }

    @Override
    void onTick(long nowNanos) {
      ticks.add(nowNanos);
      if (nowNanos == 13) {
        throw new IllegalStateException("x");
      }
    }

    @Override
    void stop() {
      settled = true;
      calls.remove(this);
    }
  }

  @Test
  void ticksEveryCallUntilItIsRemoved() {
    List<Call> all = List.of(new Call(), new Call(), new Call());
    all.forEach(calls::add);
    calls.sweep(1);
    calls.remove(all.get(1));
    calls.remove(all.get(1));
    calls.sweep(2);
    assertThat(ticks).containsExactly(1L, 1L, 1L, 2L, 2L);
  }

  @Test
  void sweepsOnlyWhileACallWaits() {
    assertThat(scheduled).isEmpty();
    calls.add(new Call());
    calls.add(new Call());
    assertThat(scheduled).hasSize(1);
    scheduled.remove(0).run();
    assertThat(ticks).hasSize(2);
    assertThat(scheduled).hasSize(1);
    calls.stop();
    scheduled.remove(0).run();
    assertThat(scheduled).isEmpty();
    calls.add(new Call());
    assertThat(scheduled).hasSize(1);
  }

  @Test
  @InternalErrorCheck.Expected
  void aCallThatThrowsDoesNotAffectOthers() {
    calls.add(new Call());
    calls.add(new Call());
    calls.sweep(13);
    assertThat(ticks).hasSize(2);
  }

  @Test
  void addsNeitherSettledCallsNorDuplicates() {
    Call settled = new Call();
    settled.settled = true;
    calls.add(settled);
    assertThat(calls.size()).isZero();
    Call twice = new Call();
    calls.add(twice);
    calls.add(twice);
    assertThat(calls.size()).isEqualTo(1);
  }

  @Test
  void stopsAll() {
    calls.add(new Call());
    calls.add(new Call());
    calls.stop();
    assertThat(calls.size()).isZero();
  }
}
