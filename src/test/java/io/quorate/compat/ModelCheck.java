package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.SeededRandom;
import io.quorate.base.WaitLimit;
import io.quorate.chaos.grammar.Call;
import io.quorate.chaos.grammar.CallClient;
import io.quorate.chaos.grammar.CallResult;
import io.quorate.chaos.grammar.EtcdDifferences;
import io.quorate.chaos.grammar.OpenWatch;
import io.quorate.chaos.grammar.ReferenceStore;
import io.quorate.chaos.grammar.RequestGenerator;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.client.ClientException;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Sends the requests of one seed to a new server, and compares each answer with the {@link
 * ReferenceStore}. Between the requests the server is defragmented, saves snapshots and restarts.
 * Watchers stay open until the next compaction or restart, so that live events are compared too.
 */
final class ModelCheck implements AutoCloseable {
  private static final int OPEN_WATCHES_MAX = 4;
  private static final int CALLS_SHOWN_MAX = 5;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final WatchCreateRequest WATCH_ALL =
      WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setPrevKv(true).build();

  /** The server that is checked. */
  interface Server {
    String endpoint();

    /** Stops the server, abruptly if {@code kill}, checks its files if it can, and starts it. */
    void restart(boolean kill) throws Exception;

    /** What the server has to say about a failure. */
    String diagnosis();
  }

  /**
   * What is sent.
   *
   * @param restarts how often the server restarts, at equal distances
   * @param skipsEtcdDifferences whether the {@link EtcdDifferences} are left out
   */
  record Plan(long seed, int requests, int restarts, boolean skipsEtcdDifferences) {}

  private final Plan plan;
  private final Server server;
  private final ResultComparison answers;
  private final ReferenceStore model = new ReferenceStore();
  private final List<OpenWatch> watches = new ArrayList<>();
  private final ArrayDeque<Supplier<String>> recent = new ArrayDeque<>();
  private CallClient client;
  private int sent;
  private String wrongEvents = "";

  private ModelCheck(Plan plan, Server server, ResultComparison answers) {
    this.plan = plan;
    this.server = server;
    this.answers = answers;
    this.client = connect();
  }

  /**
   * Fails with the seed, the call and both answers at the first difference. A wrong event has no
   * effect on later answers, so the run goes on after it, and reports both.
   */
  static void run(Plan plan, Server server, ResultComparison answers) throws Exception {
    try (ModelCheck check = new ModelCheck(plan, server, answers)) {
      try {
        check.run();
        assertThat(check.wrongEvents).isEmpty();
      } catch (ClientException | IllegalStateException e) {
        throw new AssertionError(check.describe(String.valueOf(e.getMessage())), e);
      }
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private CallClient connect() {
    return new CallClient(server.endpoint(), Optional.empty(), WaitLimit.MAX);
  }

  private void run() throws Exception {
    RequestGenerator generator = new RequestGenerator(plan.seed());
    SeededRandom random = new SeededRandom(~plan.seed());
    int restartEvery = plan.requests() / (plan.restarts() + 1);
    watches.add(client.watch(WATCH_ALL));
    while (sent < plan.requests()) {
      Call call = generator.next(model.revision(), model.compacted());
      if (plan.skipsEtcdDifferences() && EtcdDifferences.concern(call, model)) {
        continue;
      }
      sent++;
      send(call);
      if (sent % restartEvery == 0 && sent / restartEvery <= plan.restarts()) {
        // After a checkpoint the scrub of the next start meets all rows; without, the log is
        // replayed.
        if (random.chance(700)) {
          maintain(false);
        }
        restart(random.chance(500));
      } else if (random.chance(15)) {
        maintain(random.chance(300));
      }
    }
    closeWatches();
    compare(Call.READ_ALL);
  }

  private void send(Call call) throws InterruptedException {
    if (call.method() == Call.Method.COMPACT) {
      closeWatches();
      compare(call);
      compare(Call.READ_ALL);
      watches.add(client.watch(WATCH_ALL));
    } else if (call.method() == Call.Method.WATCH && watches.size() < OPEN_WATCHES_MAX) {
      note(call::toString);
      OpenWatch watch = client.watch((WatchCreateRequest) call.request());
      watches.add(watch);
      compare(call, watch.catchUp(0));
    } else {
      compare(call);
    }
  }

  private void closeWatches() throws InterruptedException {
    for (OpenWatch watch : watches) {
      compare(watch.call(), watch.catchUp(model.revision()));
      watch.close();
    }
    watches.clear();
  }

  /** Both force a checkpoint, so that later reads meet rows on disk and in memory. */
  private void maintain(boolean defragment) throws InterruptedException {
    note(() -> defragment ? "defragmentation" : "snapshot");
    if (defragment) {
      client.call(RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    } else {
      client.readSnapshot();
    }
  }

  private void restart(boolean kill) throws Exception {
    closeWatches();
    note(() -> kill ? "kill and restart" : "stop and restart");
    client.close();
    server.restart(kill);
    client = connect();
    compare(Call.READ_ALL);
    watches.add(client.watch(WATCH_ALL));
  }

  private void compare(Call call) throws InterruptedException {
    note(call::toString);
    compare(call, client.send(call));
  }

  private void compare(Call call, CallResult actual) {
    List<CallResult> allowed = model.execute(call);
    if (answers.match(call, allowed, actual)) {
      return;
    }
    String difference = answers.describeDifference(call, allowed, actual);
    if (call.method() != Call.Method.WATCH) {
      throw new AssertionError(describe(difference));
    }
    if (wrongEvents.isEmpty()) {
      wrongEvents = "seed %d, request %d: %s%n".formatted(plan.seed(), sent, difference);
    }
  }

  private void note(Supplier<String> step) {
    if (recent.size() == CALLS_SHOWN_MAX) {
      recent.removeFirst();
    }
    recent.add(step);
  }

  private String describe(String failure) {
    return "seed %d, request %d, revision %d, compacted at %d: %s%nthe last steps:%n  %s%n%s%s"
        .formatted(
            plan.seed(),
            sent,
            model.revision(),
            model.compacted(),
            failure,
            recent.stream().map(Supplier::get).collect(Collectors.joining("\n  ")),
            wrongEvents,
            server.diagnosis());
  }
}
