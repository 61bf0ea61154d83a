package io.quorate.chaos.cluster;

import io.quorate.base.SeededRandom;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.process.HostCommand;
import io.quorate.platform.process.MemberProgram;
import io.quorate.platform.process.MemberProgram.Placement;
import io.quorate.platform.process.MemberProgram.Urls;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A member as a process that can be restarted with the same arguments. Others reach it only through
 * the proxies of the {@link Network}, whose ports it advertises.
 *
 * <p>Not thread-safe, except for {@link #isAlive}, {@link #pid} and {@link #close}. Errors include
 * the end of its log, which contains the output of all starts.
 */
public final class MemberProcess implements AutoCloseable {
  /** The longest time of a start. */
  public static final Duration READY_WITHIN = Duration.ofMinutes(3);

  /** The longest time from a signal to the exit. */
  public static final Duration STOP_WITHIN = Duration.ofSeconds(30);

  /** The message of a member that has a leader and serves clients. */
  static final String READY = "ready to serve client requests";

  /** The file with the pid, beside the log, for the cleanup after a killed harness. */
  static final String PID_FILE = "pid";

  private static final Duration SIGNAL_WITHIN = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 10;
  private static final int READ_BYTES = 4096;
  private static final String HOST = "127.0.0.1";

  /**
   * The states of threads that do not run. Those in the kernel (D) stop before they return from it.
   */
  private static final Set<String> STOPPED = Set.of("T", "t", "D", "Z", "X");

  /**
   * The ports of a member on 127.0.0.1.
   *
   * @param clients its own port for clients
   * @param peers its own port for peers
   * @param fleet its own port for Quorate's fleet, which has no proxy
   * @param proxies the ports of its proxies
   */
  record ListenPorts(int clients, int peers, int fleet, Network.ProxyPorts proxies) {}

  /**
   * How to start a member.
   *
   * @param program the program
   * @param flags flags after those with its name and addresses
   * @param clockLibrary libfaketime, if its clock must be adjustable
   * @param isTls whether its URLs use TLS
   */
  record LaunchOptions(
      MemberProgram program, List<String> flags, Optional<Path> clockLibrary, boolean isTls) {}

  private final String name;
  private final Path folder;
  private final FaultyDisk disk;
  private final ListenPorts ports;
  private final LaunchOptions launch;
  private final FaketimeClock clock;
  private List<String> ownFlags = List.of();
  private String initialCluster = "";
  private String initialState = "";
  private long logOffset;
  private volatile @Nullable Process process;
  private boolean isClosed;

  /** Creates a stopped member in an existing folder. */
  MemberProcess(
      String name, Path folder, FaultyDisk disk, ListenPorts place, LaunchOptions launch) {
    this.name = name;
    this.folder = folder;
    this.disk = disk;
    this.ports = place;
    this.launch = launch;
    this.clock = new FaketimeClock(folder.resolve("clock"));
  }

  /** Sets the members of its initial cluster. */
  void setInitialCluster(List<MemberProcess> all, boolean isNew) {
    List<String> urls = all.stream().map(each -> each.name + "=" + each.peerUrl()).toList();
    initialCluster = String.join(",", urls);
    initialState = isNew ? "new" : "existing";
  }

  /** Sets flags that only this member has, from its next start on. */
  public void setOwnFlags(String... flags) {
    ownFlags = List.of(flags);
  }

  /** Returns its name. */
  public String name() {
    return name;
  }

  /** Returns the disk with its data. */
  public FaultyDisk disk() {
    return disk;
  }

  /** Returns its data directory. */
  public Path dataDir() {
    return disk.folder().resolve("data");
  }

  /** Returns the file with its output. */
  public Path logFile() {
    return folder.resolve("server.log");
  }

  /** Returns its wall clock, if that is adjustable. */
  public FaketimeClock clock() {
    if (launch.clockLibrary().isEmpty()) {
      throw new IllegalStateException("the clock of " + name + " is that of the machine");
    }
    return clock;
  }

  /** Returns its client URL, through the network. */
  public String endpoint() {
    return url(ports.proxies().clients());
  }

  /** Returns its client URL without a proxy, for monitoring that network faults must not affect. */
  public String directEndpoint() {
    return url(ports.clients());
  }

  /** Returns its peer URL, through the network. */
  public String peerUrl() {
    return url(ports.proxies().peers());
  }

  private String url(int port) {
    return (launch.isTls() ? "https://" : "http://") + HOST + ":" + port;
  }

  /** Starts it and waits until it is ready. That needs a majority of members. */
  public void start() throws IOException {
    launch();
    awaitReady(READY_WITHIN);
  }

  /**
   * Starts it without waiting.
   *
   * @throws IllegalStateException if it runs or is closed
   */
  public synchronized void launch() throws IOException {
    if (isClosed || isAlive()) {
      throw new IllegalStateException(name + (isClosed ? " is closed" : " is already running"));
    }
    cleanUpClock();
    logOffset = Files.exists(logFile()) ? Files.size(logFile()) : 0;
    ProcessBuilder builder = builder();
    if (launch.clockLibrary().isPresent()) {
      builder.environment().putAll(clock().environment(launch.clockLibrary().get()));
    }
    Process child = builder.start();
    process = child;
    child.getOutputStream().close();
    Files.writeString(
        folder.resolve(PID_FILE), child.pid() + " " + Processes.began(child.pid()).orElse("0"));
  }

  private ProcessBuilder builder() {
    List<String> flags = new ArrayList<>();
    if (launch.program().kind() == MemberProgram.Kind.QUORATE) {
      flags.addAll(List.of("--fleet-port", Integer.toString(ports.fleet())));
    }
    flags.addAll(launch.flags());
    flags.addAll(ownFlags);
    Urls clients = new Urls(directEndpoint(), endpoint());
    Urls peers = new Urls(url(ports.peers()), peerUrl());
    Placement at = new Placement(name, dataDir(), clients, peers, initialCluster, initialState);
    return launch.program().member(at, flags, logFile());
  }

  /**
   * Waits until the last start is ready.
   *
   * @throws IOException if it exits before, or is not ready in time; then it still runs
   */
  public void awaitReady(Duration within) throws IOException {
    Process child = running();
    long deadline = System.nanoTime() + within.toNanos();
    try (RandomAccessFile log = new RandomAccessFile(logFile().toFile(), "r")) {
      log.seek(logOffset);
      StringBuilder line = new StringBuilder();
      boolean isOver = false;
      while (!readTo(log, line)) {
        if (isOver) {
          throw new IOException(name + " exited before it was ready\n" + logTail());
        }
        if (System.nanoTime() > deadline) {
          throw new IOException(name + " is not ready within " + within + "\n" + logTail());
        }
        // Read its last output once more after the exit.
        isOver = HostCommand.exitsWithin(child, POLL_MILLIS);
      }
    }
  }

  /**
   * Reads new output, keeps an incomplete last line in {@code line}, and returns whether the member
   * is ready.
   */
  private static boolean readTo(RandomAccessFile log, StringBuilder line) throws IOException {
    byte[] piece = new byte[READ_BYTES];
    for (int length = log.read(piece); length > 0; length = log.read(piece)) {
      line.append(new String(piece, 0, length, StandardCharsets.ISO_8859_1));
      if (line.indexOf(READY) >= 0) {
        return true;
      }
      line.delete(0, line.lastIndexOf("\n") + 1);
    }
    return false;
  }

  /** Kills it with SIGKILL and waits for its exit. Does nothing if it does not run. */
  public void kill() throws IOException {
    Process child = process;
    if (child != null) {
      child.destroyForcibly();
      awaitExit(child);
    }
  }

  /** Deletes all of its data. It must not run. */
  public void wipe() throws IOException {
    FileTrees.delete(dataDir());
  }

  /** Stops it with SIGTERM and returns how long that took. A paused member does not react. */
  public Duration terminate() throws IOException {
    Process child = running();
    long begin = System.nanoTime();
    child.destroy();
    awaitExit(child);
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  private void awaitExit(Process child) throws IOException {
    if (!HostCommand.exitsWithin(child, STOP_WITHIN.toMillis())) {
      throw new IOException(name + " did not exit within " + STOP_WITHIN + "\n" + logTail());
    }
  }

  /**
   * Pauses all its threads with SIGSTOP, and waits until none of them runs.
   *
   * @throws IOException if it does not run, or some thread continues
   */
  public void pause() throws IOException {
    Processes.signal("STOP", List.of(pid()));
    awaitStopped(true);
  }

  /** Resumes it with SIGCONT after {@link #pause}, and waits until it runs. */
  public void resume() throws IOException {
    Processes.signal("CONT", List.of(pid()));
    awaitStopped(false);
  }

  /** Waits until all its threads are stopped, or none of them. */
  void awaitStopped(boolean isStopped) throws IOException {
    Process child = running();
    long deadline = System.nanoTime() + SIGNAL_WITHIN.toNanos();
    while (isStopped(child.pid()) != isStopped) {
      if (System.nanoTime() > deadline || HostCommand.exitsWithin(child, POLL_MILLIS)) {
        throw new IOException(
            name
                + " has threads in the states "
                + Processes.states(child.pid())
                + "\n"
                + logTail());
      }
    }
  }

  /**
   * Flips one bit of its data and syncs it. The member must not run.
   *
   * @param random chooses the bit
   * @throws IOException if it has no data
   */
  public BitFlip flip(BitFlip.FileKind fileKind, SeededRandom random) throws IOException {
    if (isAlive()) {
      throw new IllegalStateException(name + " is running, so its files must not be changed");
    }
    return BitFlip.flip(BitFlip.files(dataDir(), launch.program().kind(), fileKind), random);
  }

  /** Flips a bit in each copy of {@code text} in its store. The member must not run. */
  public void damage(String text) throws IOException {
    for (Path file : BitFlip.files(dataDir(), launch.program().kind(), BitFlip.FileKind.STORE)) {
      BitFlip.flipEach(file, text);
    }
  }

  /** Returns whether its process exists and all threads are stopped. */
  public boolean isPaused() throws IOException {
    return isAlive() && isStopped(pid());
  }

  private static boolean isStopped(long pid) throws IOException {
    List<String> states = Processes.states(pid);
    return states.contains("T") && STOPPED.containsAll(states);
  }

  /** Returns whether its process exists. */
  public boolean isAlive() {
    Process child = process;
    return child != null && child.isAlive();
  }

  /** Returns the pid of the last start. */
  public long pid() {
    return running().pid();
  }

  /**
   * Returns the exit status of the last start, which is 128 plus the signal if a signal ended it;
   * empty while it runs.
   */
  public OptionalInt exitStatus() {
    Process child = process;
    return child == null || child.isAlive()
        ? OptionalInt.empty()
        : OptionalInt.of(child.exitValue());
  }

  private Process running() {
    Process child = process;
    if (child == null) {
      throw new IllegalStateException(name + " was never started");
    }
    return child;
  }

  /** Returns the last whole lines of the log. */
  public String logTail() throws IOException {
    return "end of " + logFile() + ":\n" + HostCommand.tail(logFile());
  }

  /** Kills it for good. Its disk stays mounted. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    kill();
    cleanUpClock();
  }

  private void cleanUpClock() throws IOException {
    if (process != null && launch.clockLibrary().isPresent()) {
      FaketimeClock.cleanUp(pid());
    }
  }
}
