package io.quorate.examples.pekko;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;

class NightlyJob {
  /** Completes with false while another owner holds the lease. */
  static CompletionStage<Boolean> claim(ActorSystem system, String owner, Runnable stop) {
    Lease lease = LeaseProvider.get(system).getLease("nightly", "quorate.lease", owner);
    return lease.acquire(reason -> stop.run());
  }
}
