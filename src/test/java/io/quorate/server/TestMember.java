package io.quorate.server;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A whole member in this JVM that is ready, on free ports.
 *
 * @param clients its port for clients
 * @param peers its port for other members
 */
public record TestMember(int clients, int peers, EmbeddedMember member) implements AutoCloseable {
  private static final String NAME = "--name=";

  /** Starts a cluster of one in {@code dir}. */
  public static TestMember start(Path dir, String... flags) throws Exception {
    return ready(launch("http", dir, flags));
  }

  /** The same with {@code https} URLs; the flags name the certificates. */
  public static TestMember startWithTls(Path dir, String... flags) throws Exception {
    return ready(launch("https", dir, flags));
  }

  /** Starts this member, which must have stopped, again on the same ports without TLS. */
  public TestMember startAgain(Path dir, String... flags) throws Exception {
    return ready(launch("http", List.of(clients, peers), dir, flags));
  }

  /** Starts a member that this one, named "default", has added with the second of {@code ports}. */
  public TestMember startAdded(List<Integer> ports, Path dir, String... flags) throws Exception {
    List<String> args = new ArrayList<>(List.of(flags));
    args.addAll(List.of(NAME + "added", "--initial-cluster-state=existing"));
    String others = ",default=http://127.0.0.1:" + peers;
    return ready(launch("http", ports, others, dir, args.toArray(String[]::new)));
  }

  private static TestMember ready(TestMember started) throws Exception {
    try {
      started.member().ready().toCompletableFuture().get(WaitLimit.SECONDS, TimeUnit.SECONDS);
    } catch (Exception e) {
      started.close();
      throw e;
    }
    return started;
  }

  /** Starts the member in {@code dir}, and does not wait until it is ready. */
  static TestMember startUnready(Path dir, String... flags) throws Exception {
    return launch("http", dir, flags);
  }

  private static TestMember launch(String scheme, Path dir, String... flags) throws Exception {
    return launch(scheme, FreePorts.find(2), dir, flags);
  }

  private static TestMember launch(String scheme, List<Integer> ports, Path dir, String... flags)
      throws Exception {
    return launch(scheme, ports, "", dir, flags);
  }

  private static TestMember launch(
      String scheme, List<Integer> ports, String others, Path dir, String... flags)
      throws Exception {
    String clientUrl = scheme + "://127.0.0.1:" + ports.get(0);
    String peerUrl = scheme + "://127.0.0.1:" + ports.get(1);
    List<String> args = new ArrayList<>(List.of(flags));
    args.add("--listen-client-urls=" + clientUrl);
    args.add("--advertise-client-urls=" + clientUrl);
    args.add("--listen-peer-urls=" + peerUrl);
    args.add("--initial-advertise-peer-urls=" + peerUrl);
    String name =
        args.stream().filter(arg -> arg.startsWith(NAME)).findAny().orElse(NAME + "default");
    args.add("--initial-cluster=" + name.substring(NAME.length()) + "=" + peerUrl + others);
    ServerConfig config = EmbeddedMember.config(List.of(), args, dir);
    EmbeddedMember member = EmbeddedMember.start(config, DataDir.open(config.dataDir()), false);
    return new TestMember(ports.get(0), ports.get(1), member);
  }

  /** A client without TLS, whose calls wait long enough for a busy machine. */
  public ClientBuilder client() {
    return Client.at("127.0.0.1:" + clients).callTimeout(WaitLimit.MAX);
  }

  @Override
  public void close() {
    member.kill().toCompletableFuture().orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }
}
