package io.quorate.seeded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The circuit breaker keeps a member alive whose heap account misses a queue: that of reads which
 * wait for a quorum although their client has cancelled them.
 */
@Tag("load")
class UncountedQueueIT {
  private static final String BUG = "cancelled-request-is-not-counted";
  private static final int FRAME_BYTES = 16_000;

  /** Their keys take several times the heap. */
  private static final int READS = 10_000;

  @TempDir Path folder;
  private List<ServerProcess> servers = List.of();

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  /** Starts two members, stops the second one, and returns the first. */
  private ServerProcess startWithoutQuorum(String breaker) throws IOException {
    SeededBug bug =
        SeededBug.all().stream().filter(each -> each.name().equals(BUG)).findAny().orElseThrow();
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "QUORATE_DIST=" + bug.dist(folder),
                "QUORATE_HEAP=128m",
                "QUORATE_JAVA_OPTS=-Dquorate.heap-breaker=" + breaker));
    command.addAll(Servers.underTest());
    // Reads time out after two election time-outs.
    servers = ServerProcess.cluster(2, command, folder, List.of("--election-timeout=20000"));
    ServerProcess.startAll(servers);
    servers.get(1).kill();
    return servers.get(0);
  }

  /** Sends and cancels reads; returns whether the member has hung up. */
  private static boolean flood(ServerProcess member) throws IOException {
    ByteString key = ByteString.copyFrom(new byte[60_000]);
    byte[] read = RawHttp2.grpc(0, RangeRequest.newBuilder().setKey(key).build().toByteArray());
    try (RawHttp2 client = new RawHttp2(member.clientPort())) {
      for (int i = 0; i < READS; i++) {
        client.next().headers(false, "/etcdserverpb.KV/Range");
        for (int at = 0; at < read.length; at += FRAME_BYTES) {
          client.data(false, Arrays.copyOfRange(read, at, Math.min(read.length, at + FRAME_BYTES)));
        }
        client.reset();
      }
      return false;
    } catch (SocketException closed) {
      return true;
    }
  }

  @Test
  void theBreakerClosesTheSenderAndTheMemberServesAgain() throws IOException {
    ServerProcess member = startWithoutQuorum("on");
    assertThat(flood(member)).isTrue();
    servers.get(1).start();
    String longKey = "k".repeat(1 << 20);
    await().ignoreExceptions().until(() -> GrpcCalls.range(member, longKey, false).getCount() == 0);
    assertThat(Files.readAllLines(member.logFile()))
        .filteredOn(line -> line.contains("heap is nearly full"))
        .hasSize(1);
  }

  @Test
  void withoutTheBreakerTheMemberExits() throws IOException {
    ServerProcess member = startWithoutQuorum("off");
    assertThat(flood(member)).isTrue();
    await().until(() -> !member.isAlive());
    assertThat(Files.readString(member.logFile())).contains("OutOfMemoryError");
  }
}
