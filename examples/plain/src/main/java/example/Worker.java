package example;

import static io.quorate.client.blocking.BlockingClient.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.RecipeException;
import io.quorate.client.recipe.Registration;
import java.time.Duration;

/** Announces itself, follows the flags, and takes turns with other workers to write a report. */
public final class Worker implements AutoCloseable {
  /** How long the key and the lock of a worker outlive its crash. */
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);

  private final Client client;
  private final String name;
  private final Cache flags;
  private final Registration registration;
  private final Mutex lock;

  /** Waits until the flags are loaded and the worker is registered. */
  Worker(Client client, String name) {
    this.client = client;
    this.name = name;
    flags = await(Cache.open(client, "flags/"));
    registration = Registration.start(client, "workers/" + name, "ready", TIME_TO_LIVE);
    await(registration.awaitRegistered());
    lock = Mutex.of(client, "report/lock", TIME_TO_LIVE);
  }

  /** Writes a report and returns it. */
  String report() {
    String greeting = flags.get("flags/greeting").map(KeyValue::valueText).orElse("hello");
    long workers = client.blocking().count(Interval.prefix("workers/"));
    String report = greeting + " from " + name + ", one of " + workers;
    // The guard refuses the write if the lock is lost, even if this process does not know it yet.
    Put put = Put.of("report/latest", report);
    boolean isWritten =
        await(lock.withLock(held -> client.txn(Txn.when(held.guard()).then(put)))).succeeded();
    return isWritten ? report : "no report: the lock was lost";
  }

  @Override
  public void close() {
    registration.close();
    flags.close();
  }

  public static void main(String[] args) throws InterruptedException {
    if (args.length != 2) {
      System.err.println("usage: java -jar plain.jar ENDPOINTS NAME");
      System.exit(2);
    }
    try (Client client = Client.at(args[0]).open();
        Worker worker = new Worker(client, args[1])) {
      while (true) {
        try {
          System.out.println(worker.report());
        } catch (ClientException | RecipeException e) {
          // The client, the cache and the registration recover by themselves.
          System.out.println("no report: " + e.getMessage());
        }
        Thread.sleep(1000);
      }
    }
  }
}
