package io.quorate.server.soak;

import static io.quorate.client.blocking.BlockingClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.process.ManagedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** Two permanent members, and one that is replaced. Only one thread may change it. */
final class Cluster implements AutoCloseable {
  static final Duration WAIT_MAX = WaitLimit.MAX.multipliedBy(2);
  static final String PASSWORD = "soak";
  static final String USER = "application";

  private static final Duration POLL_EVERY = Duration.ofSeconds(1);
  private static final ChannelSettings.Timeouts TIMEOUTS =
      new ChannelSettings.Timeouts(Duration.ofSeconds(60), Duration.ofSeconds(20));

  final List<Member> permanent;
  private final Path folder;
  private final Certificates tls;
  private final Report report;
  private final Map<Member, ManagedProcess> processes = new ConcurrentHashMap<>();
  private volatile Member third;
  private int lastNumber = 3;
  private long compacted;

  Cluster(Path folder, Certificates tls, Report report) throws IOException {
    this.folder = folder;
    this.tls = tls;
    this.report = report;
    permanent = List.of(Member.of(1, folder), Member.of(2, folder));
    third = Member.of(lastNumber, folder);
  }

  /** Repeats {@code attempt} until it returns true, also after an error of a call. */
  static void until(String what, Callable<Boolean> attempt) {
    Awaitility.await(what)
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollInterval(POLL_EVERY)
        .atMost(WAIT_MAX)
        .until(
            () -> {
              try {
                return attempt.call().toString();
              } catch (ClientException e) {
                return e.toString();
              }
            },
            "true"::equals);
  }

  List<Member> members() {
    return List.of(permanent.get(0), permanent.get(1), third);
  }

  ManagedProcess process(Member member) {
    return Objects.requireNonNull(processes.get(member));
  }

  void start() throws IOException {
    for (Member member : members()) {
      processes.put(member, member.launch(members(), "new", tls));
    }
    for (Member member : members()) {
      process(member).awaitReady(WAIT_MAX);
    }
    try (Client client = client(permanent).open()) {
      Auth auth = client.auth();
      for (String name : List.of("root", USER)) {
        await(auth.addUser(name, PASSWORD));
        await(auth.addRole(name));
        await(auth.grantRole(name, name));
      }
      await(
          auth.permit(
              USER, new Auth.Permission(Auth.Permission.Access.READ_WRITE, Interval.all())));
      await(auth.enable());
    }
  }

  ClientBuilder client(List<Member> members) {
    return Client.at(members.stream().map(Member::clientUrl).toList())
        .caCertificate(tls.trusted)
        .clientCertificate(tls.certificate, tls.key)
        .callTimeout(TIMEOUTS.call())
        .attemptTimeout(TIMEOUTS.attempt())
        .ioThreads(1)
        .withoutConnectionLog();
  }

  ChannelSettings settings(Member member) {
    return new ChannelSettings(
        List.of(Endpoint.parse(member.clientUrl())),
        tls.files().settings(),
        Optional.of(new ChannelSettings.Credentials("root", PASSWORD)),
        TIMEOUTS);
  }

  /** Uses a new connection, which fails if the member presents an expired certificate. */
  private <T> T call(Member member, Function<Client, CompletionStage<T>> request) {
    try (Client client =
        client(List.of(member)).withoutMemberSync().user("root", PASSWORD).open()) {
      return await(request.apply(client));
    }
  }

  private Optional<io.quorate.client.Cluster.Member> listed(Member member) {
    return call(permanent.get(0), client -> client.cluster().members()).stream()
        .filter(each -> each.peerUrls().contains(member.peerUrl()))
        .findAny();
  }

  /** Hands the leadership to the next member. */
  void changeLeader() {
    until(
        "a change of leader",
        () -> {
          List<Member> all = members();
          for (int i = 0; i < all.size(); i++) {
            if (Member.value(all.get(i).metrics(), "etcd_server_is_leader") == 1) {
              Member next = all.get((i + 1) % all.size());
              long id = listed(next).orElseThrow().id();
              call(all.get(i), client -> client.maintenance().moveLeader(id));
              return call(next, client -> client.maintenance().status()).isLeader();
            }
          }
          return false;
        });
    report.add(Event.LEADER_CHANGE);
  }

  /** The new member has another name, ID and ports, so that any trace of the old one adds up. */
  void replaceThird() throws IOException {
    Member old = third;
    Member via = permanent.get(lastNumber % permanent.size());
    until(
        "the removal of " + old.name(),
        () -> {
          listed(old).ifPresent(it -> call(via, client -> client.cluster().remove(it.id())));
          return true;
        });
    process(old).process().destroyForcibly().onExit().join();
    Member next = Member.of(++lastNumber, folder);
    until(
        "the addition of " + next.name(),
        () ->
            listed(next).isPresent()
                || call(via, client -> client.cluster().add(List.of(next.peerUrl()), true))
                    .isLearner());
    third = next;
    processes.put(next, next.launch(members(), "existing", tls));
    processes.remove(old);
    FreePorts.release(old.ports());
    FileTrees.delete(old.home());
    process(next).awaitReady(WAIT_MAX);
    until(
        "the promotion of " + next.name(),
        () -> {
          var added = listed(next).orElseThrow();
          if (added.isLearner()) {
            call(via, client -> client.cluster().promote(added.id()));
          }
          return true;
        });
    until(
        "the fleet of " + next.name(),
        () -> Member.value(next.metrics(), "quorate_fleet_members") == members().size());
    report.add(Event.REPLACEMENT);
    report.print(next.name() + " has replaced " + old.name());
  }

  /** Compares all members at one revision, and counts the compactions that this reveals. */
  void compareHashes() {
    until(
        "hashes of the same revisions",
        () -> {
          long revision = call(third, client -> client.range(Range.of("any"))).revision();
          List<Maintenance.Hash> hashes =
              members().stream()
                  .map(member ->
                      call(
                          member,
                          client ->
                              client
                                  .get("any")
                                  .thenCompose(caughtUp -> client.maintenance().hashKv(revision))))
                  .toList();
          long from = hashes.get(0).compactRevision();
          if (hashes.stream().anyMatch(hash -> hash.compactRevision() != from)) {
            return false;
          }
          assertThat(hashes)
              .as("%s", hashes)
              .extracting(Maintenance.Hash::hash)
              .containsOnly(hashes.get(0).hash());
          report.add(Event.COMPACTION, from > compacted ? 1 : 0);
          compacted = Math.max(compacted, from);
          return true;
        });
    report.add(Event.EQUAL_HASHES);
  }

  @Override
  public void close() {
    processes.values().forEach(each -> each.process().destroyForcibly().onExit().join());
  }
}
