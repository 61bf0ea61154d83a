package io.quorate.chaos.nemesis;

import io.quorate.base.EtcdError;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Maintenance;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.platform.threads.Daemons;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Polls the status of each member, unaffected by network faults, and records each change of leader
 * and term. Thread-safe.
 */
final class LeaderMonitor implements AutoCloseable {
  private static final Duration ASK_EVERY = Duration.ofMillis(100);
  private static final Duration ANSWER_WITHIN = Duration.ofMillis(400);

  /** The last status of a member. */
  private record MemberStatus(long memberId, boolean isLearner, Maintenance.Raft raft) {
    boolean leads() {
      return raft.leaderId() != 0 && raft.leaderId() == memberId;
    }

    boolean differsFrom(@Nullable MemberStatus before) {
      return before == null
          || before.raft().leaderId() != raft.leaderId()
          || before.raft().term() != raft.term();
    }
  }

  private final Supplier<List<MemberEndpoint>> members;
  private final Optional<ChannelSettings.Credentials> login;
  private final HistoryRecorder recorder;
  private final Map<String, Client> clients = new HashMap<>();
  private final Map<String, MemberStatus> observed = new ConcurrentHashMap<>();
  private final Map<Long, String> names = new ConcurrentHashMap<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread;
  private volatile boolean lacksLogin;

  LeaderMonitor(
      Supplier<List<MemberEndpoint>> members,
      Optional<ChannelSettings.Credentials> login,
      HistoryRecorder recorder) {
    this.login = login;
    this.members = members;
    this.recorder = recorder;
    this.thread = Daemons.named("chaos-leaders").newThread(this::pollAll);
    thread.start();
  }

  private void pollAll() {
    try {
      do {
        for (MemberEndpoint member : members.get()) {
          poll(member);
        }
      } while (!stopped.await(ASK_EVERY.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    clients.values().forEach(Client::close);
  }

  private void poll(MemberEndpoint member) {
    Client client =
        clients.computeIfAbsent(
            member.name(),
            name ->
                member
                    .client(login)
                    .callTimeout(ANSWER_WITHIN)
                    .attemptTimeout(ANSWER_WITHIN)
                    .open());
    try {
      Maintenance.Status status = client.maintenance().status().toCompletableFuture().join();
      lacksLogin = false;
      names.put(status.memberId(), member.name());
      observed(
          member.name(), new MemberStatus(status.memberId(), status.isLearner(), status.raft()));
    } catch (CompletionException silent) {
      lacksLogin =
          login.isEmpty()
              && silent.getCause() instanceof ClientException.Refused refused
              && refused.error().equals(Optional.of(EtcdError.USER_EMPTY));
      observed.remove(member.name());
    }
  }

  private void observed(String member, MemberStatus now) {
    if (now.differsFrom(observed.put(member, now))) {
      String leader = names.getOrDefault(now.raft().leaderId(), "");
      recorder.record(new Fact.Leader(recorder.now(), member, leader, now.raft().term()));
    }
  }

  /** Returns the member that calls itself the leader in the newest term. It may be outdated. */
  Optional<String> leader() {
    return observed.entrySet().stream()
        .filter(each -> each.getValue().leads())
        .max(
            Map.Entry.comparingByValue(
                Comparator.comparingLong((MemberStatus each) -> each.raft().term())))
        .map(Map.Entry::getKey);
  }

  /** Whether the last poll was refused because authentication is enabled. */
  boolean lacksLogin() {
    return lacksLogin;
  }

  /** Returns the newest commit index that any member has reported. */
  long newestIndex() {
    return observed.values().stream().mapToLong(each -> each.raft().index()).max().orElse(0);
  }

  /**
   * Returns whether all these members answer, vote, follow the same leader, and have applied {@code
   * index}. Only then the cluster tolerates the next fault. The {@code replicas} must not vote.
   */
  boolean areHealthy(List<String> all, Set<String> replicas, long index) {
    List<MemberStatus> answers = all.stream().map(observed::get).filter(Objects::nonNull).toList();
    return answers.size() == all.size()
        && answers.stream().map(each -> each.raft().leaderId()).distinct().count() == 1
        && answers.get(0).raft().leaderId() != 0
        && IntStream.range(0, all.size())
            .allMatch(i -> answers.get(i).isLearner() == replicas.contains(all.get(i)))
        && answers.stream().allMatch(each -> each.raft().appliedIndex() >= index);
  }

  /** Returns the ID of a member, if it has reported one. */
  Optional<Long> id(String member) {
    return Optional.ofNullable(observed.get(member)).map(MemberStatus::memberId);
  }

  @Override
  public void close() {
    stopped.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
