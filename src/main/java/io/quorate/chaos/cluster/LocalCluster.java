package io.quorate.chaos.cluster;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.os.OperatingSystem;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A cluster of member processes on this machine, with a network and disks that can fail. Its folder
 * contains one folder for each member, with its log and its disk.
 *
 * <p>Not thread-safe, except for {@link #close}, which also runs as a shutdown hook. After the
 * harness was killed, {@link #cleanUpLeftovers} stops its processes. {@link #create} calls it too,
 * but refuses a folder with members of an earlier cluster.
 */
public final class LocalCluster implements AutoCloseable {
  /** The largest number of members. */
  public static final int MEMBERS_MAX = 9;

  /** The default size of a disk. Quorate needs 224 MiB of free space. */
  public static final int DISK_MEBIBYTES = 2048;

  private static final int PORTS_PER_MEMBER = 3;
  private static final Duration EXIT_WITHIN = Duration.ofSeconds(30);

  /**
   * The setup of a cluster.
   *
   * @param program the program of the members
   * @param members the number of members, 1 to {@link #MEMBERS_MAX}
   * @param diskMebibytes the size of each disk; 0 for plain folders
   * @param setsClocks whether clocks must be adjustable, if possible
   * @param flags flags of each member after those with its name and addresses
   * @param seed the seed of random network faults
   * @param isTls whether all URLs use TLS, for which the flags must name certificates
   */
  public record Setup(
      MemberProgram program,
      int members,
      int diskMebibytes,
      boolean setsClocks,
      List<String> flags,
      long seed,
      boolean isTls) {
    /** Copies the collections and checks the numbers. */
    public Setup {
      flags = List.copyOf(flags);
      if (members < 1 || members > MEMBERS_MAX) {
        throw new IllegalArgumentException(members + " members, there can be 1 to " + MEMBERS_MAX);
      }
      if (diskMebibytes < 0) {
        throw new IllegalArgumentException("disks of " + diskMebibytes + " MiB");
      }
    }

    /** Creates a setup with disks of {@link #DISK_MEBIBYTES} MiB, correct clocks and no flags. */
    public static Setup of(MemberProgram program, int members, long seed) {
      return new Setup(program, members, DISK_MEBIBYTES, false, List.of(), seed, false);
    }

    /** Returns the same setup with these flags. */
    public Setup withFlags(List<String> others) {
      return new Setup(program, members, diskMebibytes, setsClocks, others, seed, isTls);
    }

    /** Returns the same setup with disks of this size; 0 for plain folders. */
    public Setup withDisks(int mebibytes) {
      return new Setup(program, members, mebibytes, setsClocks, flags, seed, isTls);
    }

    /** Returns the same setup with adjustable clocks, if possible. */
    public Setup withClocks() {
      return new Setup(program, members, diskMebibytes, true, flags, seed, isTls);
    }

    /** Returns the same setup with TLS. */
    public Setup withTls() {
      return new Setup(program, members, diskMebibytes, setsClocks, flags, seed, true);
    }
  }

  private final Setup setup;
  private final Path folder;
  private final Network network;
  private final List<MemberProcess> members = new CopyOnWriteArrayList<>();
  private final Thread shutdownHook = new Thread(this::closeAtExit, "chaos-cleanup");
  private int membersCreated;
  private boolean isClosed;

  private LocalCluster(Path folder, Setup setup) throws IOException {
    this.setup = setup;
    this.folder = folder;
    this.network = new Network(() -> new ProcSocketOwners(running()), setup.seed());
  }

  /**
   * Creates a cluster without starting its members.
   *
   * @param folder the folder; created if it is missing, and cleaned up before
   * @throws FileAlreadyExistsException if it contains members of an earlier cluster
   */
  public static LocalCluster create(Path folder, Setup setup) throws IOException {
    checkSystem();
    Files.createDirectories(folder);
    cleanUpLeftovers(folder);
    LocalCluster cluster = new LocalCluster(folder.toAbsolutePath(), setup);
    Runtime.getRuntime().addShutdownHook(cluster.shutdownHook);
    try {
      for (int i = 0; i < setup.members(); i++) {
        cluster.createMember();
      }
      cluster.members.forEach(member -> member.setInitialCluster(cluster.members, true));
      return cluster;
    } catch (IOException | RuntimeException e) {
      try {
        cluster.close();
      } catch (IOException more) {
        e.addSuppressed(more);
      }
      throw e;
    }
  }

  /** Refuses every system but Linux, whose {@code /proc} the proxies and faults need. */
  public static void checkSystem() throws IOException {
    OperatingSystem.CURRENT.requireLinux("a local chaos cluster");
  }

  private synchronized MemberProcess createMember() throws IOException {
    if (isClosed || members.size() == MEMBERS_MAX) {
      throw new IllegalStateException(
          isClosed ? "the cluster is closed" : "there are " + MEMBERS_MAX + " members, the most");
    }
    membersCreated++;
    String name = "m" + membersCreated;
    // This fails if the folder exists, so data of an earlier run is neither reused nor
    // overwritten.
    Path memberFolder = Files.createDirectory(folder.resolve(name));
    List<Integer> ports = FreePorts.find(PORTS_PER_MEMBER);
    Network.ProxyPorts proxies = network.addMember(name, ports.get(0), ports.get(1));
    MemberProcess.ListenPorts listenPorts =
        new MemberProcess.ListenPorts(ports.get(0), ports.get(1), ports.get(2), proxies);
    Optional<Path> clock =
        setup.setsClocks() && FaketimeClock.missing(setup.program()).isEmpty()
            ? FaketimeClock.library()
            : Optional.empty();
    MemberProcess.LaunchOptions launch =
        new MemberProcess.LaunchOptions(setup.program(), setup.flags(), clock, setup.isTls());
    MemberProcess member =
        new MemberProcess(name, memberFolder, disk(memberFolder), listenPorts, launch);
    members.add(member);
    return member;
  }

  private FaultyDisk disk(Path memberFolder) throws IOException {
    Path mounted = memberFolder.resolve("disk");
    Optional<String> missing =
        setup.diskMebibytes() == 0
            ? Optional.of("no image was requested")
            : FaultyDisk.missingHere();
    return missing.isPresent()
        ? FaultyDisk.plain(mounted, missing.get())
        : FaultyDisk.image(memberFolder.resolve("disk.img"), mounted, setup.diskMebibytes());
  }

  private Map<String, Long> running() {
    Map<String, Long> pids = new LinkedHashMap<>();
    for (MemberProcess member : members) {
      if (member.isAlive()) {
        pids.put(member.name(), member.pid());
      }
    }
    return pids;
  }

  /** Returns all members, also stopped ones. */
  public List<MemberProcess> members() {
    return List.copyOf(members);
  }

  /** Returns the member with this name. */
  public MemberProcess member(String name) {
    return members.stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no member is named " + name));
  }

  /** Returns the client URLs of the members, through the network. */
  public List<String> endpoints() {
    return members.stream().map(MemberProcess::endpoint).toList();
  }

  /** Returns the network between the members. */
  public Network network() {
    return network;
  }

  /**
   * Starts all stopped members in parallel, and waits until each is ready, at most {@link
   * MemberProcess#READY_WITHIN} each.
   */
  public void startAll() throws IOException {
    start(members.stream().filter(member -> !member.isAlive()).toList());
  }

  /** Starts those of {@code started} that do not run, and waits until all of them are ready. */
  public void start(List<MemberProcess> started) throws IOException {
    for (MemberProcess member : started) {
      if (!member.isAlive()) {
        member.launch();
      }
    }
    for (MemberProcess member : started) {
      member.awaitReady(MemberProcess.READY_WITHIN);
    }
  }

  /**
   * Cuts the power of some members and their disks at the same time. Their processes are stopped
   * before the disks fail, so they cannot react, and are killed afterwards. Then the disks are
   * mounted again, and the members can be started.
   *
   * @throws IllegalStateException if a disk is a plain folder
   */
  public synchronized void cutPower(List<MemberProcess> some) throws IOException {
    if (isClosed) {
      throw new IllegalStateException("the cluster is closed");
    }
    List<FaultyDisk> disks = some.stream().map(MemberProcess::disk).toList();
    disks.forEach(FaultyDisk::image);
    List<Long> alive =
        some.stream().filter(MemberProcess::isAlive).map(MemberProcess::pid).toList();
    Processes.signal("STOP", alive);
    try {
      FaultyDisk.cutPower(disks);
    } catch (IOException e) {
      Processes.signal("CONT", alive);
      throw e;
    }
    for (MemberProcess member : some) {
      member.kill();
    }
    for (FaultyDisk disk : disks) {
      disk.restorePower();
    }
  }

  /**
   * Creates another member without starting it. Its {@link MemberProcess#peerUrl} must be added to
   * the membership before it is started.
   */
  public MemberProcess add() throws IOException {
    MemberProcess member = createMember();
    member.setInitialCluster(members, false);
    return member;
  }

  /** Kills a member and removes its disk, its proxies and its name. */
  public synchronized void remove(MemberProcess member) throws IOException {
    member.disk().thaw();
    member.close();
    members.remove(member);
    network.removeMember(member.name());
    member.disk().close();
  }

  /** Kills all members and unmounts their disks. Files remain. Idempotent. */
  @Override
  public void close() throws IOException {
    try {
      end();
    } finally {
      try {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
      } catch (IllegalStateException e) {
        // The JVM is shutting down, perhaps in this very hook.
      }
    }
  }

  private void closeAtExit() {
    try {
      end();
    } catch (IOException e) {
      // The next cleanup tries again.
    }
  }

  /** Executes all steps even if some of them fail. */
  private synchronized void end() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    List<IOException> failures = new ArrayList<>();
    for (MemberProcess member : members) {
      attempt(() -> member.disk().thaw(), failures);
      attempt(member::close, failures);
    }
    network.close();
    for (MemberProcess member : members) {
      attempt(member.disk()::close, failures);
    }
    if (!failures.isEmpty()) {
      IOException first = failures.get(0);
      failures.subList(1, failures.size()).forEach(first::addSuppressed);
      throw first;
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private static void attempt(Step step, List<IOException> failures) {
    try {
      step.run();
    } catch (IOException e) {
      failures.add(e);
    }
  }

  /**
   * Kills the members and unmounts the disks that a killed harness has left.
   *
   * @param folder the folder of a cluster that nobody uses
   * @return a line for each action
   */
  public static List<String> cleanUpLeftovers(Path folder) throws IOException {
    List<String> done = new ArrayList<>();
    if (!Files.isDirectory(folder)) {
      return done;
    }
    try (DirectoryStream<Path> inner = Files.newDirectoryStream(folder)) {
      for (Path each : inner) {
        Path pid = each.resolve(MemberProcess.PID_FILE);
        if (Files.exists(pid)) {
          killLeftover(Files.readString(pid)).ifPresent(done::add);
        }
      }
    }
    DiskImage.unmountLeftovers(folder).forEach(place -> done.add("unmounted " + place));
    return done;
  }

  /** Kills the process of a pid file, unless another process has its pid now. */
  private static Optional<String> killLeftover(String text) throws IOException {
    String[] words = text.split(" ", 2);
    long pid = Long.parseLong(words[0]);
    if (!Processes.began(pid).equals(Optional.of(words[1])) || Processes.isGone(pid)) {
      return Optional.empty();
    }
    Processes.signal("KILL", List.of(pid));
    Processes.awaitGone(pid, EXIT_WITHIN);
    FaketimeClock.cleanUp(pid);
    return Optional.of("killed process " + pid);
  }
}
