package io.quorate.chaos.nemesis;

import io.quorate.chaos.cluster.DirectedLink;
import java.util.List;

/** What the faults know about the clients under test. Thread-safe. */
public interface Application {
  /** Clients that are not told apart, and whose leases are not followed. */
  Application UNKNOWN =
      new Application() {
        @Override
        public List<String> instances() {
          return List.of(DirectedLink.CLIENT);
        }

        @Override
        public boolean owns(String instance, long lease) {
          return true;
        }

        @Override
        public boolean usesLeases() {
          return false;
        }
      };

  /** The instances that can be cut off alone; at least one. */
  List<String> instances();

  /** Whether {@code instance} has granted or renewed the lease. */
  boolean owns(String instance, long lease);

  /** Whether it has recently granted or renewed a lease that an isolation lets expire. */
  boolean usesLeases();
}
