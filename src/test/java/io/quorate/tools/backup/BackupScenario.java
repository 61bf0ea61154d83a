package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.quorate.core.statemachine.StateMachine;
import io.quorate.server.TestMember;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.tools.utl.UtlMain;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * The life of a cluster of one member and its backups, in a random order. It uses only commands and
 * the client, and notes every state that the cluster has had.
 */
final class BackupScenario implements AutoCloseable {
  private static final long MAP_BYTES = 1L << 30;
  private static final String ROOT = "root";

  private record Keys(long revision, List<KeyValue> pairs) {}

  private record Users(
      boolean isEnabled, SortedMap<String, String> passwords, SortedSet<String> roles) {
    Users copy(boolean enabled) {
      return new Users(enabled, new TreeMap<>(passwords), new TreeSet<>(roles));
    }
  }

  /** A snapshot, or the data directory of a member that has not followed since. */
  private record Copy(Path path, Users users, long compacted) {}

  private record Made(BackupPart part, Path key, Keys keys, Users users) {}

  private final Random random;
  private final Path temp;
  private final Path target;
  private final List<String> steps = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private final Set<Keys> states = new HashSet<>();
  private final List<Copy> snapshots = new ArrayList<>();
  private final List<Copy> laggards = new ArrayList<>();
  private final List<Made> backups = new ArrayList<>();
  private Users users = new Users(false, new TreeMap<>(), new TreeSet<>());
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
    start();
    get(client.auth().addUser(ROOT, ROOT));
    get(client.auth().grantRole(ROOT, ROOT));
    users.passwords().put(ROOT, ROOT);
  }

  /** Takes {@code count} steps, and restores; returns what was wrong. */
  List<String> run(int count) throws Exception {
    saveSnapshot();
    restart();
    for (int i = 0; i < count; i++) {
      step(random.nextInt(100));
    }
    backUp();
    restoreLast();
    restoreMoment();
    restoreRevision();
    Made last = backups.get(backups.size() - 1);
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
    if (choice < 42) {
      write();
    } else if (choice < 52) {
      changeUsers();
    } else if (choice < 57) {
      compact();
    } else if (choice < 79) {
      backUp();
    } else if (choice < 82) {
      saveSnapshot();
    } else if (choice < 86) {
      restoreSnapshot();
    } else if (choice < 88) {
      restart();
    } else if (choice < 93) {
      forceNewCluster();
    } else if (choice < 95) {
      changeKey();
    } else if (!backups.isEmpty()) {
      restoreLast();
    }
  }

  private void write() {
    String name = "k" + random.nextInt(6);
    Put put = Put.of(name, "v" + serial++ + "x".repeat(random.nextInt(4) == 0 ? 600 : 0));
    switch (random.nextInt(8)) {
      case 0 -> get(client.delete(name));
      case 1 -> get(client.put(put.withLease(get(client.leases().grant(Duration.ofHours(1))))));
      // This may write one key twice.
      case 2 -> get(client.txn(Txn.when().then(Delete.of(Interval.from(Bytes.utf8("k3"))), put)));
      default -> get(client.put(put));
    }
    steps.add("write " + keys().revision());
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
    steps.add(users.toString());
  }

  private void compact() {
    long revision = keys().revision() - random.nextInt(3);
    if (revision > compacted) {
      get(client.compact(revision, random.nextBoolean()));
      compacted = revision;
      steps.add("compact " + revision);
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
    backups.add(new Made(BackupPart.parse(name).orElseThrow(), key, keys(), users));
    steps.add(output.strip());
  }

  private void changeKey() throws IOException {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    key = Files.writeString(next("key"), Base64.getEncoder().encodeToString(secret));
    steps.add("change the key");
  }

  private void saveSnapshot() {
    Path file = next("snapshot");
    succeed("snapshot", "save", file.toString(), endpoint(), "--user=root:root");
    snapshots.add(new Copy(file, users, compacted));
    steps.add("save " + file.getFileName());
  }

  /** Each restore of one snapshot gives a cluster with the same id. */
  private void restoreSnapshot() throws Exception {
    Copy snapshot = goBackTo(snapshots);
    succeed("snapshot", "restore", snapshot.path().toString(), "--data-dir=" + dataDir);
    start();
  }

  private void restart() throws Exception {
    close();
    Path laggard = next("laggard");
    copy(dataDir, laggard);
    laggards.add(new Copy(laggard, users, compacted));
    steps.add("keep " + laggard.getFileName());
    start();
  }

  private void forceNewCluster() throws Exception {
    copy(goBackTo(laggards).path(), dataDir);
    start("--force-new-cluster");
  }

  private Copy goBackTo(List<Copy> copies) {
    close();
    Copy copy = any(copies);
    users = copy.users();
    compacted = copy.compacted();
    dataDir = next("member");
    steps.add("go back to " + copy.path().getFileName());
    return copy;
  }

  private void restoreLast() throws IOException {
    Made last = backups.get(backups.size() - 1);
    restore(last, List.of(last));
  }

  private void restoreMoment() throws IOException {
    Made made = any(backups);
    restore(made, List.of(made), "--time=" + made.part().time(), clusterOf(made));
  }

  /** The revision may be in no backup, or in a later one with another key. */
  private void restoreRevision() throws IOException {
    Made made = any(backups);
    long revision = Math.max(1, made.part().revision() - random.nextInt(3));
    restore(made, List.of(), "--revision=" + revision, clusterOf(made));
  }

  /** Restores with the key of {@code made}; the result must be {@code exact}, if there is one. */
  private void restore(Made made, List<Made> exact, String... flags) throws IOException {
    Path dir = next("restored");
    List<String> args = new ArrayList<>(List.of("backup", "restore", "--target=" + target));
    args.addAll(List.of("--work-dir=" + temp, "--data-dir=" + dir, keyOf(made)));
    args.addAll(List.of(flags));
    steps.add("restore " + List.of(flags));
    if (utl(args.toArray(String[]::new)) != 0) {
      if (!exact.isEmpty() || !output.matches("(?s).*(no backup contains|the key is wrong).*")) {
        faults.add("the restore fails: " + output);
      }
      return;
    }
    try (LmdbStore store = new LmdbStore(dir.resolve("member/store"), MAP_BYTES);
        DiskView disk = store.openView()) {
      Keys keys = new Keys(store.meta().revision(), pairs(disk));
      AuthState auth = StateMachine.authOn(disk);
      if (!states.contains(keys)) {
        faults.add("the cluster never had " + keys);
      } else if (exact.stream().anyMatch(one -> !one.keys().equals(keys))) {
        faults.add("these are the keys of another moment: " + keys);
      }
      if ((exact.isEmpty() ? backups : exact).stream().noneMatch(one -> same(one.users(), auth))) {
        faults.add("these are the users of another moment: " + auth.users());
      }
    }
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
                  kv.value(),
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

  /** Reads the keys, and notes that the cluster has had them. */
  private Keys keys() {
    RangeResult all = get(client.range(Range.of(Interval.all())));
    Keys keys = new Keys(all.revision(), all.kvs());
    states.add(keys);
    return keys;
  }

  private void start(String... more) throws Exception {
    List<String> flags = new ArrayList<>(List.of("--data-dir=" + dataDir, "--bcrypt-cost=4"));
    flags.addAll(List.of(more));
    member = TestMember.start(temp, flags.toArray(String[]::new));
    client = Client.at("127.0.0.1:" + member.clients()).user(ROOT, ROOT).open();
    keys();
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
