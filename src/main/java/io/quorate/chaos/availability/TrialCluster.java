package io.quorate.chaos.availability;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.cluster.Network;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.net.tls.MutualTls;
import io.quorate.net.tls.SelfSignedCertificate;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.process.MemberProgram;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Three members with mutual TLS, and what an operator does with them. Not thread-safe. */
public final class TrialCluster implements AutoCloseable {
  static final int MEMBERS = 3;

  /** The limit of each member, which is low so that a client can reach it. */
  static final int DESCRIPTORS_MAX = 1024;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int WRITES_IN_FLIGHT_MAX = 50;

  private final LocalCluster cluster;
  private final SslContext tls;

  /** Creates the members in {@code folder}, without starting them. */
  public TrialCluster(MemberProgram program, Path folder) throws IOException {
    TlsContext.KeyFiles files =
        SelfSignedCertificate.loadOrCreate(
            folder.toAbsolutePath().resolve("tls"), List.of("127.0.0.1"), 1);
    List<String> flags =
        new MutualTls(files.certificate(), files.key(), files.certificate()).memberFlags();
    tls =
        SslContextBuilder.forClient()
            .keyManager(files.certificate().toFile(), files.key().toFile())
            .trustManager(files.certificate().toFile())
            .applicationProtocolConfig(
                new ApplicationProtocolConfig(
                    ApplicationProtocolConfig.Protocol.ALPN,
                    ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                    ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                    "h2"))
            .build();
    MemberProgram limited =
        new MemberProgram(wrap(program.command()), program.kind(), program.version());
    cluster =
        LocalCluster.create(
            folder, LocalCluster.Setup.of(limited, MEMBERS, 0).withFlags(flags).withTls());
  }

  /** Limits the descriptors, and keeps errors in English, as {@link Outage} expects them. */
  static List<String> wrap(List<String> program) {
    String script = "ulimit -n " + DESCRIPTORS_MAX + " && export LANGUAGE=C && exec \"$@\"";
    List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
    command.addAll(program);
    return command;
  }

  List<MemberProcess> members() {
    return cluster.members();
  }

  List<MemberProcess> others(MemberProcess member) {
    return members().stream().filter(each -> !each.equals(member)).toList();
  }

  Network network() {
    return cluster.network();
  }

  /** A client of {@code members}, connected to those that run. Network faults do not affect it. */
  PlainClient connect(List<MemberProcess> members) throws IOException {
    PlainClient client =
        new PlainClient(members.stream().map(MemberProcess::directEndpoint).toList(), tls);
    if (!await(
        TIMEOUT,
        () -> client.connected() >= members.stream().filter(MemberProcess::isAlive).count())) {
      client.close();
      throw new IOException("cannot connect to the members within " + TIMEOUT.toSeconds() + " s");
    }
    return client;
  }

  <Q extends MessageLite, A extends MessageLite> A call(
      MemberProcess member, RpcMethod<Q, A> method, Q request) throws IOException {
    try (PlainClient client = connect(List.of(member))) {
      return client.call(method, request, TIMEOUT).join();
    }
  }

  /** Starts the members that do not run, as a service manager does. */
  void launchStopped() throws IOException {
    for (MemberProcess member : members()) {
      if (!member.isAlive()) {
        member.launch();
      }
    }
  }

  /** Waits until every member serves, and returns the leader. */
  MemberProcess awaitLeader() throws IOException {
    cluster.start(members());
    RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("none")).build();
    for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() - end < 0; ) {
      try {
        MemberProcess leader = null;
        for (MemberProcess member : members()) {
          var _ = call(member, RpcMethods.RANGE, read);
          StatusResponse status =
              call(member, RpcMethods.STATUS, StatusRequest.getDefaultInstance());
          leader = status.getLeader() == status.getHeader().getMemberId() ? member : leader;
        }
        if (leader != null) {
          return leader;
        }
      } catch (CompletionException notYet) {
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
    throw new IOException("the cluster has not recovered within " + TIMEOUT.toSeconds() + " s");
  }

  /** Writes {@code count} keys below {@code prefix}. Writes that meet a fault may be missing. */
  void write(MemberProcess member, String prefix, int count, ByteString value) throws IOException {
    Semaphore inFlight = new Semaphore(WRITES_IN_FLIGHT_MAX);
    try (PlainClient client = connect(List.of(member))) {
      for (int i = 0; i < count && member.isAlive(); i++) {
        inFlight.acquireUninterruptibly();
        PutRequest put =
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + i))
                .setValue(value)
                .build();
        var _ =
            client
                .call(RpcMethods.PUT, put, TIMEOUT)
                .whenComplete((done, failure) -> inFlight.release());
      }
      inFlight.acquireUninterruptibly(WRITES_IN_FLIGHT_MAX);
    }
  }

  /** Returns whether {@code condition} has become true in time. */
  static boolean await(Duration within, BooleanSupplier condition) {
    long end = System.nanoTime() + within.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end >= 0) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
