package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Put;
import io.quorate.client.Range;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.server.TestMember;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.tools.ctl.CtlRun;
import io.quorate.tools.utl.UtlMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * The life of a cluster of one member and its backups, in a random order. It uses only commands and
 * the client, and notes every state that the cluster has had. A restore that exits with 0 must have
 * produced exactly the state that was asked for. One with a single answer must not be refused, and
 * any refusal must offer a command that works.
 */
final class BackupScenario implements AutoCloseable {
  private static final long MAP_BYTES = 1L << 30;
  private static final String ROOT = "root";
  private static final Pattern VALUE = Pattern.compile("value-\\d+;");

  private record Keys(long revision, List<KeyValue> pairs) {}

  private record Users(
      boolean isEnabled, SortedMap<String, String> passwords, SortedSet<String> roles) {
    Users copy(boolean enabled) {
      return new Users(enabled, new TreeMap<>(passwords), new TreeSet<>(roles));
    }
  }

  private record State(Keys keys, Users users) {}

  /** A snapshot, or the data directory of a member that has not followed since. */
  private record Copy(Path path, State state, long compacted) {}

  private record Made(BackupPart part, Path key, State state) {}

  /**
   * The beginning of a second.
   *
   * @param states the state at that time. If the cluster went back before its next backup, no
   *     backup can know of that, so the states to which it went follow
   */
  private record Moment(Instant time, long cluster, List<State> states) {}

  /** A restore, and the flags that it has printed for other members. */
  private record Restored(Made made, List<String> flags, String cluster) {}

  private final Random random;
  private final Path temp;
  private final Path target;
  private final List<String> steps = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private final Set<State> states = new HashSet<>();
  private final List<Copy> snapshots = new ArrayList<>();
  private final List<Copy> laggards = new ArrayList<>();
  private final List<Made> backups = new ArrayList<>();
  private final Set<Made> unreachable = new HashSet<>();
  private final List<Moment> recent = new ArrayList<>();
  private final Map<Moment, Made> backedUp = new LinkedHashMap<>();
  private final Set<Long> wipedClusters = new HashSet<>();
  private final List<Long> leases = new ArrayList<>();
  private final Map<Long, Long> ttls = new HashMap<>();
  private final Set<Moment> covered = new HashSet<>();
  private final List<Restored> restores = new ArrayList<>();

  /** Whether a history has ended without a fork, or a file is lost. */
  private boolean wasEverDisturbed;

  private boolean isDisturbed = true;
  private long highestRevision;
  private Users users;
  private long compacted;
  private Path key;
  private Path dataDir;
  private TestMember member;
  private Client client;
  private String output = "";
  private int serial;

  BackupScenario(long seed, Path temp) throws Exception {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.temp = temp;
    this.target = Files.createDirectory(temp.resolve("backups"));
    this.dataDir = next("member");
    changeKey();
    startEmpty();
  }

  private void startEmpty() throws Exception {
    users = new Users(false, new TreeMap<>(), new TreeSet<>());
    compacted = 0;
    start();
    get(client.auth().addUser(ROOT, ROOT));
    get(client.auth().grantRole(ROOT, ROOT));
    users = users.copy(false);
    users.passwords().put(ROOT, ROOT);
    state();
  }

  /** Takes {@code count} steps, and restores; returns what was wrong. */
  List<String> run(int count) throws Exception {
    saveSnapshot();
    restart();
    backUp();
    haveAccident();
    // While each history ends with a fork, far more requests have only one answer.
    for (int i = 0; i < count / 3; i++) {
      step(random.nextInt(74));
    }
    restoreCluster();
    backUp();
    backedUp.keySet().forEach(this::revert);
    for (int i = count / 3; i < count; i++) {
      step(random.nextInt(100));
    }
    backUp();
    restoreLast();
    restoreBackup(any(backups));
    restoreRevision();
    restoreRevision();
    for (Moment moment : backedUp.keySet()) {
      restoreMoment(moment);
      revert(moment);
    }
    restoreLateMember();
    Made last = backups.getLast();
    utl("backup", "verify", "--target=" + target, "--work-dir=" + temp, keyOf(last));
    if (!output.contains(last.part().baseTime() + " are good")) {
      faults.add("verify says " + output);
    }
    return faults;
  }

  List<String> steps() {
    return steps;
  }

  private void step(int choice) throws Exception {
    if (choice < 30) {
      write();
    } else if (choice < 38) {
      changeUsers();
    } else if (choice < 42) {
      compact();
    } else if (choice < 57) {
      backUp();
    } else if (choice < 68) {
      haveAccident();
    } else if (choice < 71) {
      noteMoment();
    } else if (choice < 74) {
      saveSnapshot();
    } else if (choice < 77) {
      restoreSnapshot();
    } else if (choice < 79) {
      restart();
    } else if (choice < 81) {
      rollBack();
    } else if (choice < 84) {
      forceNewCluster();
    } else if (choice < 86) {
      loseVolume();
    } else if (choice < 90) {
      restoreCluster();
    } else if (choice < 93) {
      breakChain();
    } else if (choice < 95) {
      changeKey();
    } else if (choice < 98) {
      restoreRevision();
    } else {
      restoreLast();
    }
  }

  /** Anything may happen around the second that is wanted, which the next backup follows. */
  private void haveAccident() throws IOException {
    doSome();
    get(client.put("accident", value()));
    long revision = state().keys().revision();
    Moment moment = noteMoment();
    write();
    doSome();
    if (!isDisturbed && compacted <= revision) {
      covered.add(moment);
    }
    backUp();
    restoreMoment(moment);
  }

  private String value() {
    return "value-" + serial++ + ";";
  }

  private void doSome() {
    for (int i = random.nextInt(6); i > 0; i--) {
      switch (random.nextInt(5)) {
        case 0 -> changeUsers();
        case 1 -> compact();
        default -> write();
      }
    }
  }

  private Moment noteMoment() {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    await().pollInterval(Duration.ofMillis(10)).until(() -> Instant.now().isAfter(next));
    Moment moment = new Moment(next, get(client.cluster().id()), new ArrayList<>());
    moment.states().add(state());
    recent.add(moment);
    steps.add("it is " + next);
    return moment;
  }

  private void write() {
    String name = "k" + random.nextInt(6);
    Put put = Put.of(name, value() + "x".repeat(random.nextInt(4) == 0 ? 6_000 : 0));
    switch (random.nextInt(8)) {
      case 0 -> get(client.delete(name));
      case 1 -> {
        long ttl = 3_600L + serial;
        leases.add(get(client.leases().grant(Duration.ofSeconds(ttl))));
        ttls.put(leases.getLast(), ttl);
        get(client.put(put.withLease(leases.getLast())));
      }
      case 3 -> {
        if (!leases.isEmpty()) {
          get(client.leases().revoke(leases.removeLast()));
        }
      }
      // This may write one key twice.
      case 2 -> get(client.txn(Txn.when().then(Delete.of(Interval.from(Bytes.utf8("k3"))), put)));
      default -> get(client.put(put));
    }
    steps.add("write " + state().keys().revision());
  }

  private void changeUsers() {
    String name = "u" + random.nextInt(2);
    String password = "p" + serial++;
    int choice = random.nextInt(4);
    users = users.copy(users.isEnabled() ^ choice == 0);
    if (choice == 0) {
      get(users.isEnabled() ? client.auth().enable() : client.auth().disable());
    } else if (choice == 1) {
      get(client.auth().addRole(password));
      users.roles().add(password);
    } else if (users.passwords().put(name, password) == null) {
      get(client.auth().addUser(name, password));
    } else if (choice == 2) {
      get(client.auth().changePassword(name, password));
    } else {
      get(client.auth().deleteUser(name));
      users.passwords().remove(name);
    }
    state();
    steps.add(users.toString());
  }

  private void compact() {
    long revision = state().keys().revision() - random.nextInt(3);
    if (revision > compacted) {
      get(client.compact(revision, random.nextBoolean()));
      compacted = revision;
      steps.add("compact " + revision);
      if (random.nextInt(4) == 0) {
        get(client.maintenance().defragment());
      }
    }
  }

  private void backUp() {
    String age = "--base-every=" + (random.nextInt(6) == 0 ? "0.001s" : "1h");
    succeed(
        "backup",
        "--target=" + target,
        "--work-dir=" + temp,
        "--encryption-key-file=" + key,
        "--keep=1000",
        age,
        endpoint(),
        "--user=root:root");
    String name = output.replaceFirst("(?s).*backed up [^\\n]* as (\\S+).*", "$1");
    Made made = new Made(BackupPart.parse(name).orElseThrow(), key, state());
    backups.add(made);
    recent.stream()
        .filter(moment -> moment.cluster() == made.part().cluster())
        .forEach(moment -> backedUp.put(moment, made));
    recent.removeIf(backedUp::containsKey);
    isDisturbed = false;
    steps.add(output.strip());
  }

  private void changeKey() throws IOException {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    key = Files.writeString(next("key"), Base64.getEncoder().encodeToString(secret));
    isDisturbed = true;
    steps.add("change the key");
  }

  private void saveSnapshot() {
    Path file = next("snapshot");
    succeed("snapshot", "save", file.toString(), endpoint(), "--user=root:root");
    snapshots.add(new Copy(file, state(), compacted));
    steps.add("save " + file.getFileName());
  }

  /** Each restore of one snapshot gives a cluster with the same id. */
  private void restoreSnapshot() throws Exception {
    Copy snapshot = goBackTo(snapshots);
    succeed("snapshot", "restore", snapshot.path().toString(), "--data-dir=" + dataDir);
    start();
  }

  private void restart() throws Exception {
    State state = state();
    close();
    Path laggard = next("laggard");
    copy(dataDir, laggard);
    laggards.add(new Copy(laggard, state, compacted));
    steps.add("keep " + laggard.getFileName());
    start();
  }

  private void rollBack() throws Exception {
    copy(goBackTo(laggards).path(), dataDir);
    start("--force-new-cluster");
  }

  /** Goes on with the present directory, and with no revision that was used before. */
  private void forceNewCluster() throws Exception {
    wipedClusters.remove(get(client.cluster().id()));
    long used = highestRevision;
    close();
    succeed("force-new-cluster", dataDir.toString());
    start();
    compacted = state().keys().revision();
    isDisturbed = true;
    steps.add("force a new cluster at " + compacted);
    if (compacted <= used) {
      faults.add("after revision %d, the forced cluster starts at %d".formatted(used, compacted));
    }
  }

  private Copy goBackTo(List<Copy> copies) {
    Copy copy = any(copies);
    abandon("go back to " + copy.path().getFileName());
    users = copy.state().users();
    compacted = copy.compacted();
    recent.forEach(moment -> moment.states().add(copy.state()));
    // No mark tells whether the time between two lost chains belongs to either.
    covered.clear();
    return copy;
  }

  private void abandon(String step) {
    close();
    leases.clear();
    dataDir = next("member");
    disturb(step);
  }

  private void disturb(String step) {
    isDisturbed = true;
    wasEverDisturbed = true;
    steps.add(step);
  }

  /** The member starts empty, and the job runs before anybody notices. */
  private void loseVolume() throws Exception {
    abandon("lose the volume");
    covered.clear();
    startEmpty();
    recent.forEach(moment -> moment.states().add(state()));
    long id = get(client.cluster().id());
    backups.stream()
        .filter(made -> made.part().cluster() == id)
        .reduce((older, newer) -> newer)
        .filter(made -> made.part().revision() > 1)
        .ifPresent(made -> wipedClusters.add(id));
    backUp();
    restoreLast();
  }

  /** Deletes or empties changes that others follow. */
  private void breakChain() throws IOException {
    BackupPart last = backups.getLast().part();
    for (Made made : backups) {
      BackupPart part = made.part();
      boolean isInside = !part.isBase() && !part.isIdle() && !part.equals(last);
      if (isInside && part.baseTime().equals(last.baseTime()) && unreachable.add(made)) {
        Files.delete(target.resolve(part.name()));
        if (random.nextBoolean()) {
          Files.createFile(target.resolve(part.name()));
        }
        backups.stream()
            .filter(later -> later.part().baseTime().equals(part.baseTime()))
            .filter(later -> later.part().revision() >= part.revision())
            .forEach(unreachable::add);
        covered.removeIf(moment -> unreachable.contains(backedUp.get(moment)));
        restores.removeIf(restore -> restore.made().part().baseTime().equals(part.baseTime()));
        disturb("lose " + part.name());
        return;
      }
    }
  }

  /** Goes on with a restored cluster, which must use no revision again. */
  private void restoreCluster() throws Exception {
    Made made = any(backups);
    if (unreachable.contains(made)) {
      return;
    }
    boolean wasDisturbed = wasEverDisturbed;
    abandon("go on from " + made.part().name());
    wasEverDisturbed = wasDisturbed;
    String named = "--backup=" + made.part().name();
    assertThat(restore(dataDir, made, named, "--users=earlier")).as(output).isTrue();
    String pair =
        named + " --users=earlier --initial-cluster=a=http://a:2380,b=http://b:2380 --name=";
    assertThat(restore(next("first"), made, (pair + "a").split(" "))).as(output).isTrue();
    String printed = output.replaceFirst("(?s).*, and add([^\\n]*).*", "$1");
    restores.add(new Restored(made, List.of((pair + "b" + printed).split(" ")), restoredCluster()));
    long used = highestRevision;
    users = made.state().users();
    start();
    Keys keys = state().keys();
    compacted = keys.revision();
    if (keys.revision() <= used || !keys.pairs().equals(made.state().keys().pairs())) {
      faults.add("after revision %d, the restored cluster has %s".formatted(used, keys));
    }
  }

  private String restoredCluster() {
    return output.replaceFirst("(?s).*restored member \\w+ of cluster (\\w+).*", "$1");
  }

  /** Whatever has happened since, the printed flags lead to the same cluster. */
  private void restoreLateMember() {
    for (Restored first : restores) {
      if (!restore(next("late"), first.made(), first.flags().toArray(String[]::new))
          || !restoredCluster().equals(first.cluster())) {
        faults.add("a late member of %s gets %s".formatted(first.cluster(), output));
      }
    }
  }

  private void restoreLast() throws IOException {
    Made last = backups.getLast();
    List<State> wanted =
        wipedClusters.contains(last.part().cluster()) ? List.of() : List.of(last.state());
    check(last, wanted, !wasEverDisturbed);
  }

  private void restoreBackup(Made made) throws IOException {
    boolean isReachable = !unreachable.contains(made);
    for (String point : List.of("--backup=" + made.part().name(), "--time=" + made.part().time())) {
      if (!check(made, List.of(made.state()), isReachable && hasLastingUsers(made), point)) {
        check(made, List.of(made.state()), isReachable, point, "--users=earlier");
      }
    }
  }

  /** Whether all backups from {@code first} on show that the users have not changed. */
  private boolean hasLastingUsers(Made first) {
    return !wasEverDisturbed
        && backups.subList(backups.indexOf(first), backups.size()).stream()
            .allMatch(made ->
                made.state().users() == first.state().users() && made.key().equals(first.key()));
  }

  /** If the users are in doubt, the keys must still be exact once they are chosen. */
  private void restoreMoment(Moment moment) throws IOException {
    Made next = Objects.requireNonNull(backedUp.get(moment));
    Made previous = backups.get(Math.max(0, backups.indexOf(next) - 1));
    String time = "--time=" + moment.time();
    boolean isCovered = covered.contains(moment);
    if (check(next, mixed(moment, moment.states()), isCovered && hasLastingUsers(previous), time)) {
      return;
    }
    // A cluster that has come back from a copy was live at the same time, for all the target knows.
    String[] point =
        wasEverDisturbed
            ? new String[] {time, "--backup=" + next.part().name(), "--users=later"}
            : new String[] {time, "--users=later"};
    check(next, mixed(moment, List.of(next.state())), isCovered, point);
    if (isCovered) {
      point[point.length - 1] = "--users=earlier";
      check(next, mixed(moment, List.of(previous.state())), true, point);
    }
  }

  /** Gets one key back from the end of the second before {@code moment}. */
  private void revert(Moment moment) {
    if (wasEverDisturbed && moment.cluster() != get(client.cluster().id())) {
      // This cluster may have come back from a copy, and then has a past of its own.
      return;
    }
    get(client.put("accident", value()));
    CtlRun run =
        CtlRun.of(
            "127.0.0.1:" + member.clients(),
            "revert",
            "accident",
            "--user=root:root",
            "--command-timeout=2m",
            "--exact",
            "--yes",
            "--time=" + moment.time().minusSeconds(1),
            "--backup=" + target,
            "--work-dir=" + temp,
            keyOf(Objects.requireNonNull(backedUp.get(moment))));
    Optional<String> reverted = accidentIn(state());
    if (run.exit() == 0
        ? moment.states().stream().map(BackupScenario::accidentIn).noneMatch(reverted::equals)
        : covered.contains(moment) && !wasEverDisturbed) {
      faults.add("the revert to %s gives %s: %s".formatted(moment.time(), reverted, run));
    }
  }

  private static Optional<String> accidentIn(State state) {
    return state.keys().pairs().stream()
        .filter(kv -> kv.key().utf8().equals("accident"))
        .map(KeyValue::valueText)
        .findAny();
  }

  private static List<State> mixed(Moment moment, List<State> withUsers) {
    return moment.states().stream()
        .flatMap(one -> withUsers.stream().map(other -> new State(one.keys(), other.users())))
        .toList();
  }

  /** The revision may be in no backup, or in a later one with another key. */
  private void restoreRevision() throws IOException {
    Made made = any(backups);
    long revision = Math.max(1, made.part().revision() - random.nextInt(4));
    List<State> wanted = states.stream().filter(one -> one.keys().revision() == revision).toList();
    check(made, wanted, false, "--revision=" + revision, clusterOf(made));
  }

  private boolean restore(Path dir, Made made, String... flags) {
    List<String> args = new ArrayList<>(List.of("backup", "restore", "--target=" + target));
    args.addAll(List.of("--work-dir=" + temp, "--data-dir=" + dir, keyOf(made)));
    args.addAll(List.of(flags));
    boolean isDone = utl(args.toArray(String[]::new)) == 0;
    steps.add(
        "restore %s: %s".formatted(List.of(flags), output.strip().lines().toList().getLast()));
    return isDone;
  }

  /**
   * Restores with the key of {@code made}. The result must be one of {@code wanted}, or else a
   * refusal that says what to do.
   *
   * @return whether it has restored
   */
  private boolean check(Made made, List<State> wanted, boolean mustRestore, String... flags)
      throws IOException {
    Path dir = next("restored");
    if (!restore(dir, made, flags)) {
      String refusal = output;
      Optional<String> choice =
          output.lines().filter(line -> line.startsWith("quorate utl ")).findFirst();
      if (mustRestore
          || !choice
              .map(line -> utl(line.substring("quorate utl ".length()).split(" ")) == 0)
              // All backups may have another key.
              .orElse(backups.stream().anyMatch(other -> !other.key().equals(made.key())))) {
        faults.add("the restore fails: " + refusal + output);
      }
      return false;
    }
    long revision = Long.parseLong(output.replaceFirst("(?s).*restored revision (\\d+).*", "$1"));
    try (LmdbStore store = new LmdbStore(dir.resolve("member/store"), MAP_BYTES);
        DiskView disk = store.openView()) {
      Keys keys = new Keys(revision, pairs(disk));
      AuthState auth = StateMachine.authOn(disk);
      if (wanted.stream().noneMatch(one -> one.keys().equals(keys) && same(one.users(), auth))) {
        faults.add("%s gives %s and %s".formatted(List.of(flags), keys, auth.users()));
      }
      if (store.meta().revision() <= highestRevision
          || store.meta().compacted() != store.meta().revision()) {
        faults.add("%s uses revisions again: %s".formatted(List.of(flags), store.meta()));
      }
      checkLeasesAndDeadValues(keys, disk, LmdbStore.file(dir.resolve("member/store")));
    }
    return true;
  }

  private void checkLeasesAndDeadValues(Keys keys, DiskView disk, Path file) throws IOException {
    for (KeyValue kv : keys.pairs()) {
      Optional<Long> ttl =
          disk.get(SystemTable.LEASE, Bytes.ofLong(kv.lease()))
              .map(row -> ReplicatedLease.decode(kv.lease(), row).ttl());
      if (kv.lease() != 0 && !ttl.equals(Optional.ofNullable(ttls.get(kv.lease())))) {
        faults.add("the lease of %s has the TTL %s".formatted(kv.key(), ttl));
      }
    }
    VALUE
        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
        .results()
        .map(MatchResult::group)
        .filter(value -> keys.pairs().stream().noneMatch(kv -> kv.valueText().startsWith(value)))
        .findAny()
        .ifPresent(
            dead -> faults.add("revision %d has the dead %s".formatted(keys.revision(), dead)));
  }

  private static List<KeyValue> pairs(DiskView disk) {
    List<KeyValue> pairs = new ArrayList<>();
    try (DiskView.KeyCursor cursor = disk.keys(Bytes.EMPTY, null)) {
      while (cursor.next()) {
        MvccKeyValue kv = cursor.row(true).kv();
        if (!kv.isTombstone()) {
          pairs.add(
              new KeyValue(
                  kv.key(),
                  kv.value().bytes(),
                  kv.createRevision(),
                  kv.modRevision(),
                  kv.version(),
                  kv.lease()));
        }
      }
    }
    return pairs;
  }

  private static boolean same(Users users, AuthState auth) {
    return users.isEnabled() == auth.isEnabled()
        && auth.roles().stream().map(Role::name).toList().equals(List.copyOf(users.roles()))
        && auth.users().size() == users.passwords().size()
        && auth.users().stream().allMatch(user -> hasPassword(user, users));
  }

  private static boolean hasPassword(User user, Users users) {
    String password = users.passwords().get(user.name());
    return password != null && BCrypt.checkpw(password, user.password().hash().utf8());
  }

  /** Reads the keys, and notes that the cluster has had this state. */
  private State state() {
    RangeResult all = get(client.range(Range.of(Interval.all())));
    State state = new State(new Keys(all.revision(), all.kvs()), users);
    states.add(state);
    highestRevision = Math.max(highestRevision, all.revision());
    return state;
  }

  private void start(String... more) throws Exception {
    List<String> flags = new ArrayList<>(List.of("--data-dir=" + dataDir, "--bcrypt-cost=4"));
    flags.addAll(List.of(more));
    String[] all = flags.toArray(String[]::new);
    // With the same URLs, an empty member has the id of the first cluster.
    member = member == null ? TestMember.start(temp, all) : member.startAgain(temp, all);
    client = Client.at("127.0.0.1:" + member.clients()).user(ROOT, ROOT).open();
    state();
  }

  @Override
  public void close() {
    client.close();
    member.close();
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private int utl(String... args) {
    StringWriter text = new StringWriter();
    int status = UtlMain.execute(new PrintWriter(text), new PrintWriter(text), args);
    output = text.toString();
    return status;
  }

  private void succeed(String... args) {
    int status = utl(args);
    assertThat(status).as("%s after %s", output, steps).isZero();
  }

  private String endpoint() {
    return "--endpoints=127.0.0.1:" + member.clients();
  }

  private static String keyOf(Made made) {
    return "--encryption-key-file=" + made.key();
  }

  private static String clusterOf(Made made) {
    return "--cluster-id=" + made.part().clusterText();
  }

  private Path next(String name) {
    return temp.resolve(name + serial++);
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
