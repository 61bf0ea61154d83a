package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Put;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups of a cluster that leaves some calls without a response. */
@QuorateTest
@Tag("slow")
class OutageTest extends BackupFixture {
  private final ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final Client unanswered =
      Client.at("127.0.0.1:" + silent.getLocalPort()).callTimeout(Duration.ofMillis(50)).open();
  private final AtomicInteger calls = new AtomicInteger();
  private Duration outageMax = ClusterHistory.OUTAGE_MAX;

  OutageTest(Quorate quorate, Client client) throws IOException {
    super(quorate, client);
  }

  @AfterEach
  void close() throws IOException {
    unanswered.close();
    silent.close();
  }

  /** Once {@link #calls} is positive, every other call of the job's thread fails. */
  private Backup flakyBackup(Saving saving) throws IOException {
    Thread job = Thread.currentThread();
    ClusterHistory.Clients clients =
        new ClusterHistory.Clients() {
          @Override
          public Client quick() {
            boolean isFlaky = Thread.currentThread().equals(job) && calls.get() > 0;
            return isFlaky && calls.getAndIncrement() % 2 == 1 ? unanswered : client;
          }

          @Override
          public Duration outageMax() {
            return outageMax;
          }
        };
    ClusterHistory cluster = new ClusterHistory(clients, temp);
    BaseSaver saver = new BaseSaver(cluster, through(saving), temp);
    return new Backup(files(), cluster, saver, Duration.ofHours(1), Clock.systemUTC(), note -> {});
  }

  @Test
  void storesTheChangesDuringABaseAlthoughEachCallFailsOnce() throws Exception {
    long lease = client.leases().grant(Duration.ofHours(1)).toCompletableFuture().join();
    flakyBackup(
            file -> {
              save(file);
              client.put(Put.of("held", "").withLease(lease)).toCompletableFuture().join();
              calls.set(1);
            })
        .run();
    assertThat(last().isBase()).isFalse();
    assertThat(last().revision()).isEqualTo(put("a", "next") - 1);
  }

  @Test
  void savesASnapshotAgainWhoseMemberHasStopped() throws Exception {
    flakyBackup(
            file -> {
              if (calls.compareAndSet(0, 1)) {
                throw new BackupException("cut", new ClientException.Unavailable("cut"));
              }
              save(file);
            })
        .run();
    assertThat(last().isBase()).isTrue();
  }

  @Test
  void doesNotWaitBeforeItHasAnythingToLose() throws Exception {
    calls.set(1);
    assertThatThrownBy(flakyBackup(this::save)::run)
        .hasCauseInstanceOf(ClientException.Unavailable.class);
  }

  @Test
  void givesUpAfterTheLongestOutage() throws Exception {
    outageMax = Duration.ZERO;
    Backup backup =
        flakyBackup(file -> {
          save(file);
          calls.set(1);
        });
    assertThatThrownBy(backup::run).hasCauseInstanceOf(ClientException.Unavailable.class);
  }
}
