package example;

import static io.quorate.client.blocking.BlockingClient.await;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.codec.Codec;
import io.quorate.client.recipe.Counter;
import io.quorate.client.recipe.Job;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.RecipeException;
import io.quorate.client.recipe.Registration;
import io.quorate.client.recipe.Session;
import io.quorate.client.recipe.TypedCache;
import io.quorate.client.recipe.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs the jobs of each shard one at a time, on whichever instance holds the shard's lock. */
public final class Scheduler implements AutoCloseable {
  static final String PRICE = "scheduler/settings/price";
  static final String RESULTS = "scheduler/results/";
  static final int SHARDS = 4;

  private static final int JOBS_PER_TURN = 50;
  private static final Duration WORK = Duration.ofMillis(50);

  /** How long the locks and jobs of an instance outlive its crash. */
  private static final Duration TTL = Duration.ofSeconds(5);

  private final Client client;
  private final Consumer<String> log;
  private final Session session;
  private final TypedCache<Long> settings;
  private final Counter completed;
  private final List<Thread> threads;

  Scheduler(Client client, String name, Consumer<String> log) {
    this.client = client;
    this.log = log;
    session = Session.of(client, TTL);
    settings = await(TypedCache.open(client, "scheduler/settings/", Codec.LONG));
    settings.onChange(
        change -> log.accept(change.keyText() + " is " + change.current().orElse(0L)));
    completed = Counter.of(client, "scheduler/completed");
    Registration.start(session, "scheduler/instances/" + name, "ready");
    threads =
        IntStream.range(0, SHARDS)
            .mapToObj(shard -> Thread.startVirtualThread(() -> serve(shard)))
            .toList();
  }

  static int shardOf(String job) {
    return Math.floorMod(job.hashCode(), SHARDS);
  }

  static CompletionStage<String> submit(Session session, String job) {
    return queue(session, shardOf(job)).offer(job);
  }

  static WorkQueue<String> queue(Session session, int shard) {
    return WorkQueue.of(session, "scheduler/queues/" + shard, Codec.TEXT);
  }

  /** The instances take turns with a shard, in the order of their requests for its lock. */
  private void serve(int shard) {
    Mutex lock = Mutex.of(session, "scheduler/shards/" + shard);
    WorkQueue<String> queue = queue(session, shard);
    while (!Thread.currentThread().isInterrupted()) {
      int count = 0;
      try (Mutex.Held held = lock.acquireBlocking()) {
        while (count < JOBS_PER_TURN && held.isHeld() && runNext(queue, held)) {
          count++;
        }
      } catch (ClientException | RecipeException e) {
        log.accept("gave up shard " + shard + ": " + e.getMessage());
        pause(Duration.ofSeconds(1));
      }
      completed.add(count);
    }
  }

  /** A job that is closed without an acknowledgement runs again, so the work must be repeatable. */
  private boolean runNext(WorkQueue<String> queue, Mutex.Held held) {
    try (Job<String> job = queue.takeBlocking()) {
      if (!work(job.value(), held)) {
        return false;
      }
      await(job.ack());
      return true;
    }
  }

  private boolean work(String job, Mutex.Held held) {
    pause(WORK);
    long price = settings.get(PRICE).orElse(0L);
    Put result = Put.of(RESULTS + job, price + " " + held.fence());
    // The guard refuses the write if the lock is lost, even if this instance does not know it yet.
    boolean isWritten = client.blocking().txn(Txn.when(held.guard()).then(result)).succeeded();
    log.accept((isWritten ? "ran " : "was too late for ") + job + " at price " + price);
    return isWritten;
  }

  private static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    session.close();
    settings.close();
  }

  /** Submits each line of the standard input as a job. */
  public static void main(String[] args) throws InterruptedException {
    if (args.length != 2) {
      System.err.println("usage: java -jar scheduler.jar ENDPOINTS NAME");
      System.exit(2);
    }
    Client client = withSecrets(Client.at(args[0])).open();
    Scheduler scheduler = new Scheduler(client, args[1], IO::println);
    Runtime.getRuntime().addShutdownHook(new Thread(scheduler::close));
    for (String job = IO.readln(); job != null; job = IO.readln()) {
      submit(scheduler.session, job).exceptionally(Scheduler::report);
    }
    Thread.currentThread().join();
  }

  private static String report(Throwable failure) {
    IO.println("the job may not have been submitted: " + failure.getMessage());
    return "";
  }

  /** In Kubernetes, uses the secrets that values.yaml describes. */
  private static ClientBuilder withSecrets(ClientBuilder builder) {
    String password = System.getenv("QUORATE_PASSWORD");
    Path tls = Path.of("/etc/quorate/user-tls");
    return password == null
        ? builder
        : builder
            .caCertificate(tls.resolve("ca.crt"))
            .clientCertificate(tls.resolve("tls.crt"), tls.resolve("tls.key"))
            .user("scheduler", password);
  }
}
