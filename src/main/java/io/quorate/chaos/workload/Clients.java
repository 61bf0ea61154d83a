package io.quorate.chaos.workload;

import io.quorate.client.Client;
import io.quorate.client.wire.ChannelSettings;
import java.io.IOException;
import java.util.Optional;

/** The clients of a run. They can be started once. */
public interface Clients extends AutoCloseable {
  /** Returns the user that every other client of the cluster must log in as, if logins are on. */
  Optional<ChannelSettings.Credentials> login();

  /** Returns a client of all members, for use outside of workloads. */
  Client clusterClient();

  /** Starts all clients and watchers. */
  void startAll();

  /** Returns the smallest number of answered operations of any workload. */
  long fewestAnswered();

  /** Returns the error that ended a client, if there is one. The history is then incomplete. */
  Optional<Throwable> failure();

  /** Stops the workloads and waits for their pending requests. */
  void stop() throws InterruptedException;

  /**
   * Records the final state of each member.
   *
   * @throws IOException with what is missing
   */
  void recordFinalReads() throws IOException, InterruptedException;

  @Override
  void close();
}
