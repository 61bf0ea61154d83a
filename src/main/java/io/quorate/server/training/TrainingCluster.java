package io.quorate.server.training;

import com.typesafe.config.ConfigFactory;
import io.quorate.net.tls.SelfSignedCertificate;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.server.bootstrap.MemberStarter;
import io.quorate.server.bootstrap.RunningMember;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.CommandLine;
import io.quorate.server.config.ConfigResolver;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster of a training run: three members in one process, so that the archive also contains
 * the classes for replication. Clients and peers reach the last member with TLS, and the others
 * without.
 */
final class TrainingCluster {
  private static final int MEMBERS = 3;
  private static final String HOST = "127.0.0.1";

  private final Path dir;
  private final TlsContext.KeyFiles keyFiles;
  private final List<Integer> peerPorts;
  private final List<Integer> fleetPorts;
  private final List<Started> started = new ArrayList<>();

  private record Started(RunningMember member, DataDir dataDir) {}

  /** A cluster that keeps its files in {@code dir}. */
  TrainingCluster(Path dir) {
    try {
      List<Integer> ports = FreePorts.find(2 * MEMBERS);
      this.dir = dir;
      this.keyFiles = SelfSignedCertificate.loadOrCreate(dir.resolve("tls"), List.of(HOST), 1);
      this.peerPorts = ports.subList(0, MEMBERS);
      this.fleetPorts = ports.subList(MEMBERS, 2 * MEMBERS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The arguments of the first member, which the process starts itself. */
  List<String> args() {
    return args(0);
  }

  private List<String> args(int member) {
    String cluster =
        IntStream.range(0, MEMBERS)
            .mapToObj(each -> "m" + each + "=" + peerUrl(each))
            .collect(Collectors.joining(","));
    String clientUrl = url(member, 0);
    return List.of(
        "--name=m" + member,
        "--data-dir=" + dir.resolve("m" + member),
        "--listen-client-urls=" + clientUrl,
        "--advertise-client-urls=" + clientUrl,
        "--listen-peer-urls=" + peerUrl(member),
        "--initial-advertise-peer-urls=" + peerUrl(member),
        "--initial-cluster=" + cluster,
        "--fleet-port=" + fleetPorts.get(member),
        "--election-timeout=" + (member == 0 ? 1_000 : 10_000), // So the first member leads.
        "--cert-file=" + keyFiles.certificate(),
        "--key-file=" + keyFiles.key(),
        "--trusted-ca-file=" + keyFiles.certificate(),
        "--peer-cert-file=" + keyFiles.certificate(),
        "--peer-key-file=" + keyFiles.key(),
        "--peer-trusted-ca-file=" + keyFiles.certificate());
  }

  private String peerUrl(int member) {
    return url(member, peerPorts.get(member));
  }

  private static String url(int member, int port) {
    return (isSecure(member) ? "https://" : "http://") + HOST + ":" + port;
  }

  private static boolean isSecure(int member) {
    return member == MEMBERS - 1;
  }

  /** Starts the other members with {@code starter}. */
  void start(MemberStarter starter) throws StartException {
    for (int i = 1; i < MEMBERS; i++) {
      ServerConfig config =
          new ConfigResolver(CommandLine.parse(args(i)).values(), false, dir).resolve();
      DataDir own = DataDir.open(config.dataDir());
      MemberStarter.Request request =
          new MemberStarter.Request(
              config,
              StartMode.of(config, own),
              own,
              new CompletableFuture<>(),
              ConfigFactory.empty());
      started.add(new Started(starter.start(request), own));
    }
  }

  /** Completes when the other members are ready. */
  CompletionStage<Void> ready() {
    return all(started.stream().map(each -> each.member().ready()));
  }

  /** Where the members serve clients; {@code first} is the member that the process started. */
  List<TrainingClient> clients(RunningMember first) throws IOException {
    TlsContext tls =
        TlsContext.open(
            new TlsContext.Settings(
                Optional.of(keyFiles),
                Optional.empty(),
                TlsContext.TrustPolicy.TRUST_ALL,
                TlsContext.Protocol.DEFAULT));
    List<TrainingClient> clients = new ArrayList<>();
    clients.add(TrainingClient.plain(first.clientAddresses().get(0)));
    for (int i = 1; i < MEMBERS; i++) {
      var address = started.get(i - 1).member().clientAddresses().get(0);
      clients.add(
          isSecure(i)
              ? TrainingClient.secure(address, tls.context(HOST))
              : TrainingClient.plain(address));
    }
    return clients;
  }

  /** Stops the other members; completes when they have stopped. */
  CompletionStage<Void> stop() {
    return all(
        started.stream().map(each -> each.member().stop().thenRun(() -> each.dataDir().close())));
  }

  private static CompletionStage<Void> all(Stream<CompletionStage<Void>> stages) {
    return CompletableFuture.allOf(
        stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
  }
}
