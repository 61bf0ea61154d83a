package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Op;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.Txn;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.blocking.Cursor;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Scale;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reverts random histories beside concurrent writers, kills {@code ctl} or the leader meanwhile,
 * and compares every write with a model.
 */
@Tag("tools")
class RevertIT {
  private static final int KEYS = 3_000;
  private static final int PHASES = 3;
  private static final Duration COMMAND_MAX = Duration.ofMinutes(3);

  /** Written in each revision of the concurrent writer. */
  private static final String MARK = "mark";

  @TempDir Path folder;
  private List<ServerProcess> servers = List.of();

  private record Value(String text, long lease) {}

  /** The keys at the end of a second. */
  private record Phase(Instant second, long revision, Map<String, Value> keys) {}

  @Test
  void agreesWithAModel() throws Exception {
    run(Servers.underTest(), 3, Scale.of(2, 12), true);
  }

  @Test
  void agreesWithAModelOnEtcd() throws Exception {
    List<String> etcd = Servers.etcd();
    run(etcd, 1, 1, false);
    assertThat(
            shell("quorate ctl --endpoints=%s get a --time='1m ago'".formatted(endpoints()))
                .output())
        .contains("give a revision instead");
  }

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  private void run(List<String> program, int members, int seeds, boolean hasTimes)
      throws Exception {
    servers = ServerProcess.cluster(members, program, folder, List.of());
    ServerProcess.startAll(servers);
    try (Client client = Client.at(servers.stream().map(ServerProcess::endpoint).toList()).open()) {
      for (int seed = 0; seed < seeds; seed++) {
        new Trial(client.blocking(), seed).run(hasTimes);
      }
    }
  }

  private String endpoints() {
    return servers.stream().map(ServerProcess::endpoint).collect(Collectors.joining(","));
  }

  private static List<String> command(String line) {
    return List.of("bash", "-c", "exec " + Path.of("bin").toAbsolutePath() + "/" + line);
  }

  private ProgramRunner.Result shell(String line) throws Exception {
    return ProgramRunner.run(command(line), folder, folder.resolve("output"), "", COMMAND_MAX);
  }

  private ServerProcess leader() {
    for (ServerProcess server : servers) {
      try (Client one = Client.at(server.endpoint()).withoutMemberSync().open()) {
        var status = Stages.get(one.maintenance().status());
        if (status.raft().leaderId() == status.memberId()) {
          return server;
        }
      }
    }
    return servers.get(0);
  }

  private final class Trial {
    private final BlockingClient client;
    private final int seed;
    private final Random random;
    private final String prefix;
    private final boolean isExact;
    private final Map<String, Value> model = new TreeMap<>();
    private final long living;
    private final long ended;

    Trial(BlockingClient client, int seed) {
      this.client = client;
      this.seed = seed;
      this.random = new Random(seed);
      this.prefix = "/" + seed + "/";
      this.isExact = (seed + 1) % 4 >= 2;
      this.living = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
      this.ended = Stages.get(client.async().leases().grant(Duration.ofHours(1)));
    }

    void run(boolean hasTimes) throws Exception {
      List<Phase> phases = new ArrayList<>();
      for (int i = 0; i < PHASES; i++) {
        phases.add(write(i == 0 ? 90 : 30, 10));
      }
      write(15, 60);
      Stages.get(client.async().leases().revoke(ended));
      model.values().removeIf(value -> value.lease() == ended);
      Phase past = phases.get(random.nextInt(PHASES));
      long previewed = revision();
      String point = hasTimes ? "--time=" + past.second() : "--rev=" + past.revision();
      String preview =
          shell(
                  "quorate ctl --endpoints=%s revert %s --prefix --exact=%s %s"
                      .formatted(endpoints(), prefix, isExact, point))
              .output();
      assertThat(preview)
          .contains("--rev=%d --unchanged-since=%d".formatted(past.revision(), previewed));

      AtomicBoolean isDone = new AtomicBoolean();
      CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> interfere(isDone));
      try {
        applyWithAKill(preview.substring(preview.lastIndexOf("quorate ctl")).strip(), previewed);
      } finally {
        isDone.set(true);
        writer.join();
      }
      check(past.keys(), previewed);
    }

    private long revision() {
      return client.range(Range.of(prefix)).revision();
    }

    /** Puts and deletes so many percent of the keys. */
    private Phase write(int puts, int deletes) {
      List<Op> ops = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        int choice = random.nextInt(100);
        if (choice < puts) {
          long lease = choice % 10 == 0 ? living : choice % 10 == 1 ? ended : 0;
          Value value = new Value(String.valueOf(random.nextInt(3)).repeat(2_000), lease);
          model.put(prefix + i, value);
          ops.add(Put.of(prefix + i, value.text()).withLease(lease));
        } else if (choice < puts + deletes) {
          model.remove(prefix + i);
          ops.add(Delete.of(prefix + i));
        }
        if (ops.size() == 100 || i == KEYS - 1) {
          client.txn(new Txn(List.of(), ops, List.of()));
          ops.clear();
        }
      }
      Instant second = Instant.ofEpochSecond(Instant.now().getEpochSecond());
      await().until(() -> Instant.now().getEpochSecond() > second.getEpochSecond());
      return new Phase(second, revision(), Map.copyOf(model));
    }

    private void interfere(AtomicBoolean isDone) {
      Random own = new Random(seed);
      for (int left = KEYS / 5; left > 0 && !isDone.get(); left--) {
        String key = prefix + own.nextInt(KEYS);
        Op op = own.nextInt(4) == 0 ? Delete.of(key) : Put.of(key, "concurrent");
        try {
          client.txn(Txn.when().then(op, Put.of(prefix + MARK, "")));
        } catch (ClientException.Ambiguous | ClientException.Unavailable e) {
          // The history tells whether it has happened.
        }
      }
    }

    private void applyWithAKill(String line, long previewed) throws Exception {
      ServerProcess leader = leader();
      Path log = folder.resolve("revert.log");
      Process ctl =
          new ProcessBuilder(command(line))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try (Cursor<WatchSignal> watch = client.watch(Watch.prefix(prefix).at(previewed + 1))) {
        while (ctl.isAlive()
            && watch.poll(Duration.ofMillis(100)).stream()
                .flatMap(signal -> revisions(signal).stream())
                .allMatch(this::isConcurrent)) {
          // Until the first batch.
        }
        if (seed % 2 == 0) {
          ctl.destroyForcibly().waitFor();
          ProgramRunner.Result again = shell(line);
          checkEnd(again.exit(), again.output());
        } else {
          leader.kill();
          await().atMost(COMMAND_MAX).until(() -> !ctl.isAlive());
          checkEnd(ctl.exitValue(), Files.readString(log));
          leader.start();
        }
      } finally {
        ctl.destroyForcibly().waitFor();
      }
    }

    /** It fails exactly if the concurrent writer has won a key. */
    private static void checkEnd(int exit, String output) {
      boolean hasConflict = output.contains("written since the preview");
      assertThat(exit).as(output).isEqualTo(hasConflict ? 1 : 0);
      assertThat(output.contains("not written; preview the revert again"))
          .as(output)
          .isEqualTo(hasConflict);
    }

    private List<List<Change>> revisions(WatchSignal signal) {
      return signal instanceof WatchSignal.Changes all
          ? List.copyOf(
              all.changes().stream()
                  .collect(
                      Collectors.groupingBy(Change::revision, TreeMap::new, Collectors.toList()))
                  .values())
          : List.of();
    }

    private boolean isConcurrent(List<Change> revision) {
      return revision.stream().anyMatch(change -> change.kv().keyText().equals(prefix + MARK));
    }

    private void check(Map<String, Value> past, long previewed) {
      Map<String, Value> seen = Map.copyOf(model);
      Set<String> contested = new HashSet<>();
      long end = client.put(prefix + MARK, "").revision();
      int batches = 0;
      try (Cursor<WatchSignal> watch = client.watch(Watch.prefix(prefix).at(previewed + 1))) {
        for (long reached = 0; reached < end; ) {
          for (List<Change> revision : revisions(watch.poll(COMMAND_MAX).orElseThrow())) {
            reached = revision.get(0).revision();
            boolean isConcurrent = isConcurrent(revision);
            batches += isConcurrent ? 0 : 1;
            for (Change change : revision) {
              String key = change.kv().keyText();
              Value value =
                  change.isDelete()
                      ? null
                      : new Value(change.kv().valueText(), change.kv().lease());
              Value replaced = value == null ? model.remove(key) : model.put(key, value);
              if (isConcurrent) {
                contested.add(key);
              } else {
                assertThat(replaced).as("seed %d overwrote %s", seed, key).isEqualTo(seen.get(key));
                assertThat(value)
                    .as("seed %d wrote %s", seed, key)
                    .isNotEqualTo(replaced)
                    .isEqualTo(wanted(past, seen, key));
              }
            }
          }
        }
      }
      assertThat(batches).isGreaterThan(1);
      assertThat(contested).hasSizeGreaterThan(1);
      for (int i = 0; i < KEYS; i++) {
        String key = prefix + i;
        if (!contested.contains(key)) {
          assertThat(model.get(key))
              .as("seed %d, %s", seed, key)
              .isEqualTo(wanted(past, seen, key));
        }
      }
      assertThat(client.count(Interval.prefix(prefix))).isEqualTo(model.size());
    }

    private Value wanted(Map<String, Value> past, Map<String, Value> seen, String key) {
      Value then = past.get(key);
      boolean isKept =
          (seen.containsKey(key) && !isExact) || (then != null && then.lease() == ended);
      return isKept ? seen.get(key) : then;
    }
  }
}
