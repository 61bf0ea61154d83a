package io.quorate.testkit;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.embedded.Quorate;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base of client tests that hold for Quorate and etcd: one embedded member and one client for
 * all tests of a class, and no keys at the start of each. A subclass runs the same tests on etcd.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class StoreFixture {
  private final Deque<Runnable> closers = new ArrayDeque<>();
  protected int port;
  protected Client client;

  /** Whether the store is a process of etcd; the class is skipped if there is none. */
  protected boolean usesEtcd() {
    return false;
  }

  /** Configures a client that uses only {@code endpoint}, such as that of a proxy. */
  protected static ClientBuilder clientAt(String endpoint) {
    return Client.at(endpoint).withoutMemberSync().callTimeout(WaitLimit.MAX);
  }

  protected String endpoint() {
    return "127.0.0.1:" + port;
  }

  @BeforeAll
  protected void openStore(@TempDir Path folder) {
    if (usesEtcd()) {
      ServerProcess etcd = ServerProcess.start(Servers.etcd(), folder, List.of());
      closers.push(etcd::close);
      port = etcd.clientPort();
    } else {
      Quorate quorate = Quorate.start();
      closers.push(quorate::close);
      port = quorate.endpoints().get(0).getPort();
    }
    client = clientAt(endpoint()).open();
    closers.push(client::close);
  }

  @BeforeEach
  protected void deleteAllKeys() {
    Stages.get(client.delete(Delete.of(Interval.all())));
  }

  @AfterAll
  protected void closeStore() {
    closers.forEach(Runnable::run);
  }
}
