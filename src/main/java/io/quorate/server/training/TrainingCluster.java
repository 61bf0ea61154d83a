package io.quorate.server.training;

import com.typesafe.config.ConfigFactory;
import io.quorate.net.tls.CertificateAuthority;
import io.quorate.net.tls.MutualTls;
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
import java.security.GeneralSecurityException;
import java.time.Duration;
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
 * the classes for replication. The last member has no TLS. The others require mutual TLS, and have
 * RSA keys as under kubeadm.
 */
final class TrainingCluster {
  private static final int MEMBERS = 3;
  private static final String HOST = "127.0.0.1";

  private final Path dir;
  private final MutualTls rsaFiles;
  private final MutualTls ecdsaFiles;
  private final List<Integer> peerPorts;
  private final List<Integer> fleetPorts;
  private final List<Started> started = new ArrayList<>();

  private record Started(RunningMember member, DataDir dataDir) {}

  /** A cluster that keeps its files in {@code dir}. */
  TrainingCluster(Path dir) {
    try {
      List<Integer> ports = FreePorts.find(2 * MEMBERS);
      this.dir = dir;
      CertificateAuthority authority = new CertificateAuthority("training", Duration.ofDays(1));
      this.rsaFiles = authority.issueRsa("rsa", List.of(HOST)).writeTo(dir, "rsa");
      this.ecdsaFiles = authority.issue("ecdsa", List.of()).writeTo(dir, "ecdsa");
      this.peerPorts = ports.subList(0, MEMBERS);
      this.fleetPorts = ports.subList(MEMBERS, 2 * MEMBERS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create the certificates for training", e);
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
        "--cert-file=" + rsaFiles.certificate(),
        "--key-file=" + rsaFiles.key(),
        "--trusted-ca-file=" + rsaFiles.authority(),
        "--peer-cert-file=" + rsaFiles.certificate(),
        "--peer-key-file=" + rsaFiles.key(),
        "--peer-trusted-ca-file=" + rsaFiles.authority());
  }

  private String peerUrl(int member) {
    return url(member, peerPorts.get(member));
  }

  private static String url(int member, int port) {
    return (isSecure(member) ? "https://" : "http://") + HOST + ":" + port;
  }

  private static boolean isSecure(int member) {
    return member < MEMBERS - 1;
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

  /**
   * A client of each member; {@code first} is the member that the process started. The connections
   * of a client show an RSA and an ECDSA certificate in turn.
   */
  List<TrainingClient> clients(RunningMember first) throws IOException {
    List<TlsContext> identities = List.of(clientTls(rsaFiles), clientTls(ecdsaFiles));
    List<TrainingClient> clients = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      var address = (i == 0 ? first : started.get(i - 1).member()).clientAddresses().get(0);
      clients.add(
          isSecure(i)
              ? TrainingClient.secure(
                  address, number -> identities.get(number % identities.size()).context(HOST))
              : TrainingClient.plain(address));
    }
    return clients;
  }

  private static TlsContext clientTls(MutualTls own) throws IOException {
    return TlsContext.open(
        new TlsContext.Settings(
            Optional.of(new TlsContext.KeyFiles(own.certificate(), own.key())),
            Optional.empty(),
            TlsContext.TrustPolicy.TRUST_ALL,
            TlsContext.Protocol.DEFAULT));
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
