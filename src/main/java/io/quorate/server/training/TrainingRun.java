package io.quorate.server.training;

import io.quorate.platform.log.FieldLogger;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The training run for the class archive of the JVM (CDS or AOT cache). A cluster of three members
 * answers requests, so that the archive contains the classes that requests use, and then stops.
 */
public final class TrainingRun {
  /**
   * The run ends after this time even if the member is not ready. It takes some ten seconds, but a
   * minute on a busy machine, and an archive of half a run slows every later start.
   */
  static final long SECONDS_MAX = 120;

  /** What is requested with HTTP/1.1. */
  static final List<String> PAGES = List.of("/version", "/health", "/readyz", "/metrics");

  private static final Logger LOG = FieldLogger.of(TrainingRun.class);

  private static final int ROUNDS = 20;

  /**
   * The frequent calls are repeated until the JIT compiler has compiled them, so that the archive
   * gets complete profiles.
   */
  private static final int HOT_EXCHANGES = 200;

  private static final int HOT_ROUNDS = 100;

  /**
   * One of so many exchanges goes to a follower, with or without TLS. C2 inlines the method that a
   * call reaches in nine of ten cases, and that is to be the one of a leader with TLS.
   */
  private static final int FOLLOWER_EVERY = 12;

  /** The connections that only create a watch, as those of all clients do after a restart. */
  private static final int RETURNING_CLIENTS = 400;

  private final TrainingCluster cluster;
  private final CompletableFuture<Void> stop = new CompletableFuture<>();

  /** A run that keeps its files in {@code dir}. */
  public TrainingRun(Path dir) {
    this.cluster = new TrainingCluster(dir);
  }

  /** The arguments of the member that the process starts. */
  public List<String> args() {
    return cluster.args();
  }

  /** Wraps {@code starter}: its member gets the requests once the whole cluster is ready. */
  public MemberStarter wrap(MemberStarter starter) {
    stop.completeOnTimeout(null, SECONDS_MAX, TimeUnit.SECONDS);
    return request -> {
      RunningMember member = starter.start(request);
      cluster.start(starter);
      member
          .ready()
          .thenCombine(cluster.ready(), (one, others) -> member)
          .thenAcceptAsync(this::train)
          .thenCompose(trained -> cluster.stop())
          .whenComplete((done, failure) -> stop.complete(null));
      return member;
    };
  }

  /** Completes when the run is over. */
  public CompletionStage<Void> stop() {
    return stop;
  }

  private void train(RunningMember first) {
    List<TrainingClient> clients;
    try {
      clients = cluster.clients(first);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    for (TrainingClient client : clients) {
      PAGES.forEach(client::get);
      client.send(
          Collections.nCopies(ROUNDS, TrainingCall.ALL).stream().flatMap(List::stream).toList());
    }
    for (int i = 0; i < RETURNING_CLIENTS; i++) {
      clients.get(0).send(List.of(TrainingCall.WATCH));
    }
    clients.get(0).send(List.of(TrainingCall.GRANT));
    for (int i = 0; i < HOT_EXCHANGES; i++) {
      List<TrainingCall> calls = new ArrayList<>();
      for (int round = 0; round < HOT_ROUNDS; round++) {
        calls.addAll(TrainingCall.frequent(i * HOT_ROUNDS + round));
      }
      boolean toLeader = i % FOLLOWER_EVERY != 0;
      clients.get(toLeader ? 0 : 1 + i / FOLLOWER_EVERY % (clients.size() - 1)).send(calls);
    }
    // A busy machine may fail some, and the archive is still better than none.
    List<String> failed = clients.stream().flatMap(each -> each.failed().stream()).toList();
    LOG.atInfo().addKeyValue("failed", failed.toString()).log("sent the training requests");
  }
}
