package io.quorate.chaos.cluster;

import io.quorate.base.SeededRandom;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.platform.process.MemberProgram;
import io.quorate.platform.process.MemberProgram.Placement;
import io.quorate.platform.process.MemberProgram.Urls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A member as a process that can be restarted with the same arguments. Others reach it only through
 * the proxies of the {@link Network}, whose ports it advertises.
 *
 * <p>Not thread-safe, except for {@link #isAlive}, {@link #pid} and {@link #close}.
 */
public final class MemberProcess extends ManagedProcess implements AutoCloseable {
  /** The longest time of a start. */
  public static final Duration READY_WITHIN = Duration.ofMinutes(3);

  /** The longest time from a signal to the exit. */
  public static final Duration STOP_WITHIN = Duration.ofSeconds(30);

  /** The file with the pid, beside the log, for the cleanup after a killed harness. */
  static final String PID_FILE = "pid";

  private static final Duration SIGNAL_WITHIN = Duration.ofSeconds(10);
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

  private final Path folder;
  private final FaultyDisk disk;
  private final ListenPorts ports;
  private final LaunchOptions launch;
  private final FaketimeClock clock;
  private List<String> ownFlags = List.of();
  private String initialCluster = "";
  private String initialState = "";
  private boolean hasClock;
  private boolean isClosed;

  /** Creates a stopped member in an existing folder. */
  MemberProcess(
      String name, Path folder, FaultyDisk disk, ListenPorts place, LaunchOptions launch) {
    super(name, folder.resolve("server.log"), STOP_WITHIN);
    this.folder = folder;
    this.disk = disk;
    this.ports = place;
    this.launch = launch;
    this.clock = new FaketimeClock(folder.resolve("clock"));
  }

  /** Sets the members of its initial cluster. */
  void setInitialCluster(List<MemberProcess> all, boolean isNew) {
    List<String> urls = all.stream().map(each -> each.name() + "=" + each.peerUrl()).toList();
    initialCluster = String.join(",", urls);
    initialState = isNew ? "new" : "existing";
  }

  /** Sets flags that only this member has, from its next start on. */
  public void setOwnFlags(String... flags) {
    ownFlags = List.of(flags);
  }

  /** Returns the disk with its data. */
  public FaultyDisk disk() {
    return disk;
  }

  /** Returns its data directory. */
  public Path dataDir() {
    return disk.folder().resolve("data");
  }

  /** Returns its wall clock, if that is adjustable. */
  public FaketimeClock clock() {
    if (launch.clockLibrary().isEmpty()) {
      throw new IllegalStateException("the clock of " + name() + " is that of the machine");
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
      throw new IllegalStateException(name() + (isClosed ? " is closed" : " is already running"));
    }
    cleanUpClock();
    ProcessBuilder builder = builder();
    if (launch.clockLibrary().isPresent()) {
      builder.environment().putAll(clock().environment(launch.clockLibrary().get()));
    }
    launch(builder);
    hasClock = launch.clockLibrary().isPresent();
    Files.writeString(folder.resolve(PID_FILE), pid() + " " + Processes.began(pid()).orElse("0"));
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
    Placement at = new Placement(name(), dataDir(), clients, peers, initialCluster, initialState);
    return launch.program().member(at, flags);
  }

  /** Deletes all of its data. It must not run. */
  public void wipe() throws IOException {
    FileTrees.delete(dataDir());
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
    await(isStopped ? "paused" : "resumed", SIGNAL_WITHIN, () -> isStopped(pid()) == isStopped);
  }

  /**
   * Flips one bit of its data and syncs it. The member must not run.
   *
   * @param random chooses the bit
   * @throws IOException if it has no data
   */
  public BitFlip flip(BitFlip.FileKind fileKind, SeededRandom random) throws IOException {
    if (isAlive()) {
      throw new IllegalStateException(name() + " is running, so its files must not be changed");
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

  /** Kills it for good. Its disk stays mounted. */
  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    kill();
    cleanUpClock();
  }

  private void cleanUpClock() throws IOException {
    if (hasClock) {
      FaketimeClock.cleanUp(pid());
    }
  }
}
