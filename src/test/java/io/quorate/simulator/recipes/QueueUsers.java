package io.quorate.simulator.recipes;

import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.codec.Codec;
import io.quorate.client.recipe.Job;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.client.recipe.Worker;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.simulator.SimFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/** Offers jobs, and does them with workers, with consumers that are cancelled, and by hand. */
final class QueueUsers implements Users {
  private static final String NAME = Scene.ROOT + "queue";
  private static final String RECEIPTS = Scene.ROOT + "receipts/";
  private static final String TAKE = "take";
  private static final int HANG_MILLIS_MAX = 8_000;

  // The kinds of jobs, with which their values begin.
  private static final String PLAIN = "plain-";
  private static final String WITH_RECEIPT = "receipt-";
  private static final String POISON = "poison-";
  private static final String MALFORMED = "malformed-";

  private static final Codec<String> CODEC =
      Codec.TEXT.map(
          text -> text,
          text -> {
            if (text.startsWith(MALFORMED)) {
              throw new Scene.InjectedError();
            }
            return text;
          });

  /** An exception whose methods throw, too. */
  private static final class Unprintable extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new Scene.Injected();
    }
  }

  private final Scene scene;
  private final int attemptsMax;
  private final boolean limitsClaims;
  private final List<String> offered = new ArrayList<>();
  private final Set<String> done = new HashSet<>();

  /** The jobs that an operator may have deleted, by id, and the revision if that is known. */
  private final Map<String, Long> deleted = new LinkedHashMap<>();

  private int offers;

  QueueUsers(Scene scene) {
    this.scene = scene;
    this.attemptsMax = scene.oneOf(2, 5);
    this.limitsClaims = scene.random.chance(500);
  }

  private WorkQueue<String> queueOf(Program program) {
    WorkQueue<String> queue =
        WorkQueue.of(program.session, NAME, CODEC)
            .maxAttempts(attemptsMax)
            .backoff(Duration.ofMillis(50), Duration.ofSeconds(1));
    return limitsClaims ? queue.claimTimeout(Duration.ofSeconds(2)) : queue;
  }

  @Override
  public void act(Program program) {
    settle(program);
    WorkQueue<String> queue = queueOf(program);
    switch (scene.random.nextInt(12)) {
      case 0 -> stop(program);
      case 1 -> consumeBriefly(program, queue);
      case 2 -> program.onSuccess(TAKE, briefly(program, queue.take()), job -> use(program, job));
      case 3 -> deadLetters().findFirst().ifPresent(letter -> requeue(program, queue, letter));
      case 4 -> deleteAJob(program);
      default -> offer(program, queue);
    }
  }

  @Override
  public void settle(Program program) {
    if (program.kept(Worker.class).isEmpty()) {
      program.keep(queueOf(program).start(scene.oneOf(1, 3), job -> handle(program, job)));
    }
  }

  private void offer(Program program, WorkQueue<String> queue) {
    String kind =
        scene.tries(SimFault.DEAD_LETTER, 100)
            ? scene.oneOf(List.of(POISON, MALFORMED))
            : scene.oneOf(List.of(PLAIN, WITH_RECEIPT));
    String value = kind + ++offers;
    program.onSuccess(
        "offering " + value,
        scene.random.chance(200)
            ? queue.offerAfter(value, Duration.ofNanos(scene.upTo(2_000)))
            : queue.offer(value),
        _ -> offered.add(value));
  }

  private void stop(Program program) {
    Worker worker = program.kept(Worker.class).orElseThrow();
    if (scene.tries(SimFault.CANCELLED_HANDLER, 500)) {
      program.close(worker);
    } else {
      program.drop(Worker.class);
      program.expect("stopping its worker", worker.stop(Duration.ofSeconds(1)));
    }
  }

  private void consumeBriefly(Program program, WorkQueue<String> queue) {
    if (scene.tries(SimFault.CANCELLED_HANDLER, 1_000)) {
      program.expect(
          "consume",
          briefly(program, queue.consume(job -> handle(program, job))),
          (_, failure) ->
              scene.check(
                  failure instanceof CancellationException || !program.isRunning(),
                  "a consumer of %s ends unasked: %s",
                  program,
                  failure));
    }
  }

  private <T> CompletionStage<T> briefly(Program program, CompletionStage<T> call) {
    program.process.later(scene.upTo(2_000), () -> call.toCompletableFuture().cancel(false));
    return call;
  }

  private static void requeue(Program program, WorkQueue<String> queue, KeyValue letter) {
    String key = letter.getKey().toStringUtf8();
    program.expect("requeue", queue.requeue(key.substring(key.lastIndexOf('/') + 1)));
  }

  /** The oldest job, which is often claimed. */
  private void deleteAJob(Program program) {
    List<KeyValue> jobs = scene.model.pairs(NAME + "/items/jobs/");
    if (!jobs.isEmpty() && scene.tries(SimFault.DELETED_KEY, 1_000)) {
      String key = jobs.getFirst().getKey().toStringUtf8();
      String id = key.substring(key.lastIndexOf('/') + 1);
      done.add(jobs.getFirst().getValue().toStringUtf8());
      deleted.putIfAbsent(id, Long.MAX_VALUE);
      program.onSuccess(
          "deleting a job",
          program.client.delete(key),
          result -> {
            if (result.deleted() > 0) {
              deleted.put(id, result.revision());
            }
          });
    }
  }

  private void checkDelivery(Job<String> job) {
    scene.check(
        job.fence() < deleted.getOrDefault(job.id(), Long.MAX_VALUE),
        "job %s returns after its deletion",
        job.value());
  }

  private void use(Program program, Job<String> job) {
    checkDelivery(job);
    if (scene.random.chance(300) || job.value().startsWith(POISON)) {
      program.expect(
          "giving a job back",
          scene.random.chance(500) ? job.release() : job.fail(new Scene.Injected()));
    } else if (job.value().startsWith(WITH_RECEIPT)) {
      program.expect("ack", job.ack(receipt(job)), (_, _) -> job.release());
    } else {
      done.add(job.value());
      program.expect("ack", job.ack(), (_, _) -> job.release());
    }
  }

  private void handle(Program program, Job<String> job) throws ExecutionException {
    checkDelivery(job);
    try {
      boolean hangs = scene.strikes(SimFault.HUNG_CODE, 50);
      if (hangs && scene.random.chance(500)) {
        hangDeaf(program);
      }
      program.process.sleep(scene.upTo(hangs ? HANG_MILLIS_MAX : 400));
      scene.mayThrow(100);
      if (job.value().startsWith(POISON)) {
        throw new Unprintable();
      } else if (scene.tries(SimFault.CANCELLED_HANDLER, 30)) {
        job.close();
      } else if (scene.tries(SimFault.CANCELLED_HANDLER, 30)) {
        throw new InterruptedException("by other code of the program");
      } else if (job.value().startsWith(WITH_RECEIPT)) {
        program.process.await(job.ack(receipt(job)));
      } else {
        done.add(job.value());
      }
    } catch (InterruptedException e) {
      scene.world.stats().count(SimFault.CANCELLED_HANDLER);
      Thread.currentThread().interrupt();
    }
  }

  /** Notices an interrupt only afterwards, as a call that blocks on a socket. */
  private void hangDeaf(Program program) throws InterruptedException {
    try {
      program.process.sleep(scene.upTo(HANG_MILLIS_MAX));
    } catch (InterruptedException e) {
      program.process.sleep(scene.upTo(HANG_MILLIS_MAX));
      throw e;
    }
  }

  private static Txn receipt(Job<String> job) {
    return Txn.when().then(Put.of(RECEIPTS + job.value(), job.value()));
  }

  private Stream<KeyValue> deadLetters() {
    return Stream.of("/dead/", "/malformed/").flatMap(it -> scene.model.pairs(NAME + it).stream());
  }

  /** Only dead letters may remain, each with its reason, and the places of idle consumers. */
  @Override
  public void addMissing(List<Program> running, List<String> missing) {
    List<String> keys =
        scene.model.pairs(NAME).stream().map(kv -> kv.getKey().toStringUtf8()).toList();
    keys.stream()
        .filter(key -> !key.matches(NAME + "/(dead|malformed|reasons|takers)/.*"))
        .filter(key -> deleted.keySet().stream().noneMatch(id -> key.contains("/attempts/" + id)))
        .forEach(key -> missing.add("key " + key + " remains"));
    if (scene.model.pairs(NAME + "/reasons/").size() != deadLetters().count()) {
      missing.add("not each dead letter has one reason");
    }
  }

  @Override
  public void verify() {
    List<String> ends = new ArrayList<>();
    deadLetters().forEach(letter -> ends.add(letter.getValue().toStringUtf8()));
    scene.world.stats().countIf(!ends.isEmpty(), SimFault.DEAD_LETTER);
    for (KeyValue receipt : scene.model.pairs(RECEIPTS)) {
      String job = receipt.getValue().toStringUtf8();
      scene.check(
          receipt.getVersion() == 1 && !ends.contains(job), "job %s outlasts its receipt", job);
      ends.add(job);
    }
    for (String job : offered) {
      scene.check(done.contains(job) || ends.contains(job), "job %s has vanished undone", job);
    }
  }
}
