package io.quorate.compat;

import io.quorate.base.WaitLimit;
import io.quorate.server.TestMember;
import io.quorate.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The server that a transcript runs on. It keeps its ports when it restarts. */
interface TranscriptServer extends AutoCloseable {
  /** Starts a server with its data in {@code folder}. */
  interface Starter {
    TranscriptServer start(Path folder, List<String> flags) throws Exception;
  }

  int clientPort();

  String peerUrl();

  /** Stops the server, gracefully unless {@code kill} is set, and starts it again. */
  void restart(boolean kill) throws Exception;

  @Override
  void close();

  default String endpoint() {
    return "127.0.0.1:" + clientPort();
  }

  default String clientUrl() {
    return "http://" + endpoint();
  }

  /** Starts {@code command} as a child process. */
  static Starter process(List<String> command) {
    return (folder, flags) -> new Child(ServerProcess.start(command, folder, flags));
  }

  /** Starts a member in this JVM, which saves the start of a JVM for each server. */
  static TranscriptServer embedded(Path folder, List<String> flags) throws Exception {
    return new Embedded(folder, flags);
  }

  /** A server in a child process. */
  record Child(ServerProcess process) implements TranscriptServer {
    @Override
    public int clientPort() {
      return process.clientPort();
    }

    @Override
    public String peerUrl() {
      return process.peerUrl();
    }

    @Override
    public void restart(boolean kill) {
      if (kill) {
        process.kill();
      } else {
        process.terminate();
      }
      process.start();
    }

    @Override
    public void close() {
      process.close();
    }
  }

  /** A member in this JVM. */
  final class Embedded implements TranscriptServer {
    private final Path folder;
    private final String[] flags;
    private TestMember running;

    private Embedded(Path folder, List<String> more) throws Exception {
      this.folder = folder;
      this.flags =
          Stream.concat(Stream.of("--name=m0", "--bcrypt-cost=4"), more.stream())
              .toArray(String[]::new);
      this.running = TestMember.start(folder, flags);
    }

    @Override
    public int clientPort() {
      return running.clients();
    }

    @Override
    public String peerUrl() {
      return "http://127.0.0.1:" + running.peers();
    }

    @Override
    public void restart(boolean kill) throws Exception {
      if (!kill) {
        running.member().stop().toCompletableFuture().get(WaitLimit.SECONDS, TimeUnit.SECONDS);
      }
      running.close();
      running = running.startAgain(folder, flags);
    }

    @Override
    public void close() {
      running.close();
    }
  }
}
