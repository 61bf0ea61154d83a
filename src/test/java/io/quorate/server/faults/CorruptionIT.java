package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Flips a bit in the store or in the log of one of three members. The member is repaired without an
 * operator.
 */
@Tag("member")
class CorruptionIT {
  private static final int MEMBERS = 3;
  private static final int KEYS = 200;
  private static final Duration WITHIN = Duration.ofSeconds(60);

  @TempDir Path folder;

  private List<ServerProcess> servers = List.of();

  @BeforeEach
  void start() throws Exception {
    servers =
        ServerProcess.cluster(
            MEMBERS, Servers.underTest(), folder, List.of("--replace-lost-member"));
    ServerProcess.startAll(servers);
    try (EtcdClient client = new EtcdClient(servers.get(0).endpoint())) {
      for (int i = 0; i < KEYS; i++) {
        client.call(EtcdClient.PUT, GrpcCalls.putRequest("k" + i, value(i)));
      }
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  private static String value(int i) {
    return "the value of the key with number " + i;
  }

  /** Kills a server after a checkpoint has written all rows of the memtable to the file. */
  private static void killCheckpointed(ServerProcess server) {
    awaitAll(server);
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      client.call(
          EtcdClient.DEFRAGMENT, io.quorate.proto.etcd.DefragmentRequest.getDefaultInstance());
    }
    server.kill();
  }

  /** LMDB crashes the process whenever it reads the damaged page. */
  @Test
  void flippedBitThatCrashesTheProcessIsRepairedAfterARestart() throws Exception {
    ServerProcess damaged = servers.get(MEMBERS - 1);
    killCheckpointed(damaged);
    Path store = damaged.dataDir().resolve("member/store");
    String generation = Files.readString(store.resolve("CURRENT")).strip();
    assertThat(Tampering.setDuplicatesFlag(store.resolve(generation), 100)).isPositive();
    startToRead(damaged);
    Awaitility.await("the end of the process").atMost(WITHIN).until(() -> !damaged.isAlive());
    damaged.awaitLog("hs_err_pid");
    Matcher report =
        Pattern.compile("# (/.*hs_err_pid.*)").matcher(Files.readString(damaged.logFile()));
    assertThat(report.find()).isTrue();
    damaged.start();
    Files.delete(Path.of(report.group(1)));
    damaged.awaitLog("the store is repaired");
    awaitAll(damaged);
    assertThat(GrpcCalls.hash(damaged)).isEqualTo(GrpcCalls.hash(servers.get(0)));
  }

  @Test
  void memberWithAFlippedBitInItsLogIsReplaced() throws Exception {
    ServerProcess damaged = servers.get(MEMBERS - 1);
    long id = GrpcCalls.memberId(damaged);
    awaitAll(damaged);
    damaged.kill();
    assertThat(flip(logFiles(damaged), value(7))).isPositive();
    damaged.start();
    assertThat(GrpcCalls.memberId(damaged)).isNotEqualTo(id);
    assertThat(damaged.dataDir().resolve("member/damaged/identity")).exists();
    Awaitility.await("promotion").atMost(WITHIN).until(() -> !GrpcCalls.isLearner(damaged));
    awaitAll(damaged);
    assertThat(GrpcCalls.hash(damaged)).isEqualTo(GrpcCalls.hash(servers.get(0)));
  }

  /** Starts a server and reads all its keys, which crashes it at some point. */
  private static void startToRead(ServerProcess server) {
    try {
      server.start();
      GrpcCalls.hash(server);
    } catch (IllegalStateException | StatusRuntimeException ending) {
      // The crash breaks the connection.
    }
  }

  private static List<Path> logFiles(ServerProcess server) throws IOException {
    try (Stream<Path> files = Files.walk(server.dataDir().resolve("member/journal"))) {
      return files.filter(file -> file.toString().endsWith(".log")).toList();
    }
  }

  /** Flips a bit in each occurrence of {@code text}; returns their number. */
  private static int flip(List<Path> files, String text) throws IOException {
    int flipped = 0;
    for (Path file : files) {
      String all = Files.readString(file, StandardCharsets.ISO_8859_1);
      byte[] bytes = all.getBytes(StandardCharsets.ISO_8859_1);
      for (int at = all.indexOf(text); at >= 0; at = all.indexOf(text, at + 1)) {
        bytes[at + text.length() / 2] ^= 1;
        flipped++;
      }
      Files.write(file, bytes);
    }
    return flipped;
  }

  private static void awaitAll(ServerProcess server) {
    Awaitility.await("all keys at " + server.endpoint())
        .atMost(WITHIN)
        .ignoreException(StatusRuntimeException.class)
        .until(() -> GrpcCalls.range(server, "k" + (KEYS - 1), false).getKvsCount() == 1);
  }
}
