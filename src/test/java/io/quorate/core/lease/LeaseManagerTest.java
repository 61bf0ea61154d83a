package io.quorate.core.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaseManagerTest {
  private static final long SECOND = 1_000_000_000L;

  /** Records requests; a test completes them. */
  private static final class Port implements LeaseManager.Port {
    final List<String> requests = new ArrayList<>();
    final Deque<Consumer<Boolean>> confirmations = new ArrayDeque<>();
    final Deque<Consumer<@Nullable EtcdException>> waits = new ArrayDeque<>();

    @Override
    public boolean leadsAlone() {
      return false;
    }

    @Override
    public boolean mayBeRevoked(long id) {
      return false;
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> then) {
      confirmations.add(then);
    }

    @Override
    public void awaitApplied(Consumer<@Nullable EtcdException> then) {
      waits.add(then);
    }

    @Override
    public void proposeClearCheckpoint(long id, Consumer<@Nullable EtcdException> then) {
      requests.add("full TTL of " + id);
      waits.add(then);
    }

    @Override
    public void proposeCheckpoints(List<LeaseCheckpoint> remaining, long term) {
      requests.add("checkpoint " + remaining + " in term " + term);
    }

    @Override
    public void proposeRevoke(long id, long term) {
      requests.add("revoke " + id + " in term " + term);
    }

    @Override
    public void renewAtLeader(long id, RenewReply reply) {
      requests.add("renew at leader " + id);
    }
  }

  private final Port port = new Port();
  private final List<String> replies = new ArrayList<>();
  private long now;
  private final LeaseManager manager =
      new LeaseManager(LeaseLimits.of(10, 100), port, () -> now * SECOND);

  private void renew(long id, boolean forward) {
    manager.renew(
        id,
        forward,
        new RenewReply() {
          @Override
          public void renewed(long ttlSeconds) {
            replies.add(id + " has " + ttlSeconds);
          }

          @Override
          public void failed(EtcdException error) {
            replies.add(error.text());
          }
        });
  }

  private void lead(long term) {
    manager.granted(1, 10, 0);
    manager.promote(term, 0);
  }

  @Test
  void renewsNothingBeforeLeadershipIsConfirmed() {
    lead(3);
    renew(1, true);
    assertThat(replies).isEmpty();
    port.confirmations.remove().accept(true);
    assertThat(replies).containsExactly("1 has 10");
  }

  @Test
  void forwardsARenewalWhenItNoLongerLeads() {
    lead(3);
    renew(1, true);
    renew(1, false);
    port.confirmations.remove().accept(false);
    port.confirmations.remove().accept(false);
    assertThat(port.requests).containsExactly("renew at leader 1");
    assertThat(replies).containsExactly("etcdserver: not leader");
  }

  @Test
  void revokesALeaseOnlyAfterLeadershipIsConfirmed() {
    lead(3);
    now = 10;
    manager.tick();
    manager.tick();
    assertThat(port.requests).isEmpty();
    port.confirmations.remove().accept(true);
    assertThat(port.confirmations).isEmpty();
    assertThat(port.requests).containsExactly("revoke 1 in term 3");
  }

  @Test
  void revokesOnlyWhatHadExpiredWhenConfirmationWasRequested() {
    lead(3);
    manager.granted(2, 11, 0);
    now = 10;
    manager.tick();
    now = 12;
    port.confirmations.remove().accept(true);
    assertThat(port.requests).containsExactly("revoke 1 in term 3");
  }

  /** Its expiry times of an earlier term are stale: another member led in between. */
  @Test
  void proposesForTheTermOfItsPromotion() {
    lead(3);
    manager.demote();
    manager.promote(5, 0);
    now = 10;
    manager.tick();
    port.confirmations.remove().accept(true);
    assertThat(port.requests).containsExactly("revoke 1 in term 5");
  }

  @Test
  void forwardsRenewalsThatWaitForARevokeToTheNextLeader() {
    lead(3);
    now = 10;
    renew(1, true);
    port.confirmations.remove().accept(true);
    manager.demote();
    assertThat(replies).isEmpty();
    assertThat(port.requests).containsExactly("renew at leader 1");
  }

  @Test
  void reportsAnUnknownLeaseOnlyOnceAllIsApplied() {
    lead(3);
    renew(2, true);
    port.confirmations.remove().accept(true);
    assertThat(replies).isEmpty();
    port.waits.remove().accept(null);
    assertThat(replies).containsExactly("2 has 0");
  }
}
