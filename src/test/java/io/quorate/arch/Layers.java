package io.quorate.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.quorate.net.grpc.MethodTable;
import io.quorate.server.api.watch.WatchService;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The packages of the tree, and which of the others each may import. {@code root} is their parent
 * package: the real one, or that of the examples that violate each rule.
 */
final class Layers {
  /**
   * The folders of the tree. Each may import only those that come before it, and {@code tools} not
   * {@code server}.
   */
  private static final List<String> FOLDERS =
      List.of(
          "base",
          "proto",
          "platform",
          "core",
          "storage",
          "net",
          "flags",
          "client",
          "node",
          "server",
          "embedded",
          "junit",
          "chaos",
          "tools");

  /** Every package that may use SLF4J may import this one. */
  private static final String LOG = "platform.log";

  /** Every package that may start threads may import this one, except those of the client's jar. */
  private static final String THREADS = "platform.threads";

  /** The same packages may import this one. */
  private static final String OS = "platform.os";

  private static final Set<String> BELOW_NODE =
      Set.of(
          "base",
          "platform.files",
          "core.raft",
          "core.mvcc",
          "core.lease",
          "core.watch",
          "core.auth",
          "core.statemachine",
          "core.undo",
          "storage.lmdb",
          "storage.undo",
          "storage.values",
          "storage.journal",
          "net.tls",
          "net.peer",
          "platform.metrics",
          "platform.heap",
          "platform.time",
          "platform.pekko");

  /** The packages from which {@code server} assembles a member. */
  private static final List<String> SERVER_PACKAGES =
      List.of(
          "net.sockets",
          "net.http",
          "net.grpc",
          "server.admission",
          "server.rpc",
          "server.api",
          "server.login",
          "server.gateway",
          "server.ops.http",
          "server.ops.tracing",
          "server.ops.traffic",
          "server.ops.audit",
          "net.discovery",
          "server.config",
          "node.datadir",
          "net.urls",
          "server.ops.log",
          "server.bootstrap",
          "server.bootstrap.kubernetes",
          "server.bootstrap.registry",
          "server.training");

  /** What each package may import besides itself. Packages that are not listed are violations. */
  private static final Map<String, Set<String>> MAY_IMPORT =
      Map.ofEntries(
          Map.entry("base", Set.of()),
          Map.entry("platform", Set.of()),
          Map.entry("core", Set.of()),
          Map.entry("storage", Set.of()),
          Map.entry("net", Set.of()),
          Map.entry("tools", Set.of()),
          Map.entry("platform.freeports", Set.of()),
          Map.entry(OS, Set.of()),
          Map.entry("proto", Set.of()),
          Map.entry("core.raft", Set.of("base")),
          Map.entry("core.mvcc", Set.of("base")),
          Map.entry("core.lease", Set.of("base")),
          Map.entry("core.watch", Set.of("base", "core.mvcc")),
          Map.entry("core.undo", Set.of("base", "core.mvcc")),
          Map.entry("storage.undo", Set.of("base", "platform.files", "core.mvcc", "core.undo")),
          Map.entry("core.auth", Set.of("base")),
          Map.entry(
              "core.statemachine",
              Set.of("base", "core.mvcc", "core.lease", "core.watch", "core.auth")),
          // Counters of the actors and connections; no core imports them.
          Map.entry("platform.metrics", Set.of("base")),
          Map.entry("platform.heap", Set.of("base", "platform.metrics")),
          Map.entry("storage.sort", Set.of("base", "platform.files")),
          Map.entry(
              "storage.lmdb",
              Set.of(
                  "base",
                  "storage.sort",
                  "platform.isolation",
                  "platform.files",
                  "core.mvcc",
                  "core.lease",
                  "core.watch",
                  "core.auth",
                  "core.statemachine")),
          Map.entry("platform.time", Set.of()),
          Map.entry("platform.files", Set.of("platform.time")),
          Map.entry(LOG, Set.of()),
          Map.entry(THREADS, Set.of()),
          Map.entry("platform.pekko", Set.of()),
          Map.entry("storage.journal", Set.of("base", "platform.files", "core.raft")),
          // Shared with the client, so it uses nothing but the JDK.
          Map.entry("net.x509", Set.of("base")),
          Map.entry(
              "net.tls",
              Set.of("base", "platform.files", "platform.metrics", "net.dns", "net.x509")),
          Map.entry("net.dns", Set.of("base")),
          Map.entry("net.urls", Set.of("base")),
          Map.entry("net.sockets", Set.of("base", "platform.metrics")),
          Map.entry(
              "net.peer",
              Set.of("base", "core.raft", "net.tls", "net.sockets", "platform.metrics")),
          Map.entry("flags", Set.of("base", "net.urls")),
          Map.entry("node", with(BELOW_NODE, "flags", "platform.isolation")),
          Map.entry("node.commands", Set.of("base", "proto", "core.mvcc", "core.auth")),
          // Sees Raft through an interface of its own, so that consensus never waits for it.
          Map.entry("node.fleet", Set.of("base", "platform.pekko", "core.statemachine", "net.tls")),
          // HTTP connections, gRPC on them, and the services on that.
          Map.entry("net.http", Set.of("base", "platform.heap", "net.tls", "net.sockets")),
          Map.entry("net.grpc", Set.of("base", "platform.heap", "platform.metrics", "net.http")),
          Map.entry(
              "server.admission",
              Set.of(
                  "base",
                  "platform.heap",
                  "platform.metrics",
                  "proto",
                  "server.config",
                  "server.rpc",
                  "net.grpc")),
          Map.entry(
              "server.login", Set.of("base", "core.auth", "net.x509", "node", "server.config")),
          Map.entry(
              "server.api",
              with(
                  BELOW_NODE,
                  "node",
                  "node.commands",
                  "node.etcdformat",
                  "proto",
                  "net.grpc",
                  "server.login",
                  "server.rpc")),
          Map.entry("server.rpc", Set.of()),
          // JSON for the services of the gRPC port.
          Map.entry(
              "server.gateway", Set.of("base", "platform.heap", "proto", "net.http", "net.grpc")),
          // Plain HTTP is one of the things that the gRPC port serves.
          Map.entry("server.ops.http", with(BELOW_NODE, "node", "node.fleet", "proto", "net.grpc")),
          // Loaded only where a flag asks for it.
          Map.entry(
              "server.ops.tracing",
              Set.of(
                  "base",
                  "core.statemachine",
                  "core.raft",
                  "node",
                  "proto",
                  "server.config",
                  "server.rpc",
                  "net.grpc")),
          Map.entry(
              "net.discovery", Set.of("base", "platform.pekko", "net.dns", "net.tls", "net.urls")),
          // From flags to a running member: each of these builds on the ones before it.
          Map.entry(
              "server.config",
              Set.of(
                  "base",
                  "platform.files",
                  "platform.process",
                  "core.statemachine",
                  "net.http",
                  "net.peer",
                  "net.tls",
                  "net.urls",
                  "net.discovery",
                  "flags",
                  "node",
                  "node.datadir")),
          Map.entry("server.ops.log", Set.of("platform.files", "node", "server.config")),
          Map.entry("server.ops.traffic", Set.of("base", "proto", "net.grpc", "server.rpc")),
          Map.entry(
              "server.ops.audit",
              Set.of(
                  "base",
                  "platform.heap",
                  "platform.files",
                  "platform.metrics",
                  "proto",
                  "net.grpc",
                  "net.x509",
                  "node",
                  "node.commands",
                  "server.api",
                  "server.rpc",
                  "server.config",
                  "server.ops.log")),
          Map.entry(
              "node.datadir",
              Set.of(
                  "base",
                  "platform.files",
                  "core.statemachine",
                  "storage.lmdb",
                  "net.urls",
                  "node")),
          Map.entry(
              "server.bootstrap",
              Set.of(
                  "base",
                  "platform.pekko",
                  "core.statemachine",
                  "node",
                  "net.tls",
                  "net.urls",
                  "server.config",
                  "node.datadir")),
          Map.entry(
              "server.bootstrap.kubernetes",
              Set.of(
                  "base",
                  "platform.time",
                  "core.statemachine",
                  "node",
                  "net.tls",
                  "net.discovery",
                  "net.urls",
                  "server.config",
                  "node.datadir",
                  "server.bootstrap")),
          // Uses the client of another cluster; loaded only where a flag asks for it.
          Map.entry(
              "server.bootstrap.registry",
              Set.of("base", "client", "net.urls", "node", "server.config", "node.datadir")),
          Map.entry(
              "server.training",
              Set.of(
                  "proto",
                  "platform.freeports",
                  "net.tls",
                  "node",
                  "server.config",
                  "node.datadir",
                  "server.bootstrap")),
          Map.entry(
              "server",
              with(
                  with(
                      BELOW_NODE,
                      "platform.process",
                      "flags",
                      "node",
                      "node.fleet",
                      "node.takeover"),
                  SERVER_PACKAGES.toArray(String[]::new))),
          // Members within the JVM of another program, and in its tests.
          Map.entry("platform.isolation", Set.of()),
          Map.entry("embedded.spi", Set.of()),
          Map.entry("embedded", Set.of("platform.isolation", "embedded.spi")),
          Map.entry(
              "embedded.runtime",
              Set.of(
                  "base",
                  "embedded",
                  "embedded.spi",
                  "platform.isolation",
                  "platform.files",
                  "platform.freeports",
                  "server",
                  "node",
                  "server.config",
                  "node.datadir",
                  "server.bootstrap")),
          Map.entry("junit.spi", Set.of()),
          Map.entry("junit.spring", Set.of()),
          Map.entry(
              "junit",
              Set.of(
                  "base", "client", "embedded", "junit.spi", "junit.spring", "platform.isolation")),
          // Runs in the build, on the jar of all others, and finds settings as a member does.
          Map.entry("platform.process", Set.of("base")),
          Map.entry("platform.html", Set.of("base")),
          Map.entry("client", Set.of("base", "proto", "net.dns", "net.x509")),
          // Adapters for libraries that the application may lack, so the client imports none.
          Map.entry("client.micrometer", Set.of("client")),
          Map.entry("client.opentelemetry", Set.of("base", "client")),
          Map.entry("client.spring", Set.of("client", "client.micrometer", "client.opentelemetry")),
          // The tools share tools.cli. None of them imports the server.
          Map.entry("tools.cli", Set.of("base", "platform.files")),
          Map.entry("storage.values", Set.of("base")),
          Map.entry("tools.values", Set.of("base", "storage.values")),
          Map.entry("tools.inspect", Set.of("base", "proto", "client")),
          Map.entry(
              "tools.revert", Set.of("base", "proto", "client", "tools.inspect", "tools.values")),
          Map.entry(
              "tools.ctl",
              Set.of(
                  "base",
                  "tools.revert",
                  "tools.utl",
                  "platform.files",
                  "tools.backup",
                  "platform.process",
                  "platform.freeports",
                  "proto",
                  "client",
                  "net.dns",
                  "tools.inspect",
                  "tools.values",
                  "tools.cli")),
          Map.entry(
              "tools.console",
              Set.of(
                  "base",
                  "net.x509",
                  "tools.revert",
                  "platform.html",
                  "storage.values",
                  "platform.process",
                  "proto",
                  "client",
                  "tools.cli",
                  "tools.ctl",
                  "tools.inspect",
                  "tools.values")),
          // Its core reads only names; the rest uses the packages that restore a snapshot.
          Map.entry(
              "tools.backup",
              Set.of(
                  "base",
                  "tools.revert",
                  "tools.inspect",
                  "tools.cli",
                  "core.undo",
                  "platform.files",
                  "net.x509",
                  "client",
                  "core.mvcc",
                  "core.auth",
                  "core.statemachine",
                  "storage.lmdb",
                  "node",
                  "node.datadir")),
          Map.entry(
              "chaos",
              Set.of(
                  "base",
                  "junit.spi",
                  "junit.spring",
                  "platform.isolation",
                  "platform.files",
                  "platform.freeports",
                  "platform.html",
                  "platform.process",
                  "net.tls",
                  "proto",
                  "client")),
          // The file format of etcd's store, and what etcd keeps in it.
          Map.entry("node.etcdformat.bbolt", Set.of("base")),
          Map.entry(
              "node.etcdformat",
              Set.of(
                  "base",
                  "platform.files",
                  "core.mvcc",
                  "core.auth",
                  "core.statemachine",
                  "storage.lmdb",
                  "node",
                  "proto",
                  "node.etcdformat.bbolt",
                  "node.datadir",
                  "node.commands")),
          Map.entry(
              "node.takeover",
              with(BELOW_NODE, "net.sockets", "node", "node.datadir", "node.etcdformat")),
          // The files of stopped members.
          Map.entry(
              "tools.offline",
              with(
                  BELOW_NODE,
                  "node",
                  "node.datadir",
                  "node.etcdformat",
                  "node.etcdformat.bbolt",
                  "tools.values")),
          // The packages that own the file formats read and write them.
          Map.entry(
              "tools.utl",
              Set.of(
                  "base",
                  "tools.inspect",
                  "tools.revert",
                  "platform.process",
                  "platform.files",
                  "client",
                  "core.mvcc",
                  "core.statemachine",
                  "storage.lmdb",
                  "net.tls",
                  "net.urls",
                  "net.discovery",
                  "core.lease",
                  "node.datadir",
                  "tools.cli",
                  "node.etcdformat",
                  "tools.offline",
                  "tools.backup")),
          // Measures servers from outside, as processes.
          Map.entry(
              "tools.bench",
              Set.of(
                  "base",
                  "platform.files",
                  "platform.freeports",
                  "platform.html",
                  "platform.process",
                  "net.tls",
                  "proto",
                  "client",
                  "tools.cli")));

  private static final Map<String, Set<String>> IMPURE_CALLS =
      Map.of(
          "java.lang.System",
          Set.of(
              "nanoTime", "currentTimeMillis", "getenv", "getProperty", "identityHashCode", "exit"),
          "java.lang.Math",
          Set.of("random"),
          "java.util.UUID",
          Set.of("randomUUID"),
          "java.time.Instant",
          Set.of("now"),
          "java.time.Clock",
          Set.of("systemUTC", "systemDefaultZone", "system"),
          // Their order changes from one JVM to the next.
          "java.util.Set",
          Set.of("of", "copyOf"),
          "java.util.Map",
          Set.of("of", "copyOf", "ofEntries"),
          "java.util.stream.Collectors",
          Set.of("toSet", "toUnmodifiableSet", "toMap", "toUnmodifiableMap", "groupingBy"));

  /** Calls for an immutable map with at most one entry, which has only one order. */
  private static final Pattern ONE_ENTRY =
      Pattern.compile(
          "<java\\.util\\.Map\\.of\\((java\\.lang\\.Object, java\\.lang\\.Object)?\\)>");

  private static final Set<String> ITERATION =
      Set.of(
          "iterator",
          "forEach",
          "keySet",
          "values",
          "entrySet",
          "stream",
          "toArray",
          "replaceAll",
          "spliterator",
          "toString",
          "removeIf");

  private static final Pattern DECLARATION =
      Pattern.compile("(?m)^(?:package|import static|import) ([\\w.]+)");

  private final String root;

  Layers(String root) {
    this.root = root;
  }

  private static Set<String> with(Set<String> names, String... more) {
    Set<String> all = new HashSet<>(names);
    all.addAll(List.of(more));
    return Set.copyOf(all);
  }

  /** The entries of the table that contradict the order of the folders. */
  static List<String> importsAgainstTheOrder() {
    return MAY_IMPORT.entrySet().stream()
        .flatMap(entry ->
            entry.getValue().stream()
                .filter(target -> isAgainstTheOrder(entry.getKey(), target))
                .map(target -> entry.getKey() + " imports " + target))
        .toList();
  }

  private static boolean isAgainstTheOrder(String from, String to) {
    return rank(to) > rank(from) || (from.startsWith("tools") && to.startsWith("server"));
  }

  private static int rank(String listedPackage) {
    int rank = FOLDERS.indexOf(listedPackage.split("\\.", 2)[0]);
    if (rank < 0) {
      throw new IllegalArgumentException(listedPackage + " is in none of " + FOLDERS);
    }
    return rank;
  }

  /** Every rule by its name, which {@code LayersTest} uses for the examples. */
  Map<String, ArchRule> rules() {
    Map<String, ArchRule> rules = new LinkedHashMap<>();
    rules.put(
        "imports",
        classes().should(importOnlyAllowedPackages()).as("packages import only allowed ones"));
    rules.put("node", NodePackages.rule(root));
    rules.put(
        "libraries",
        noClasses()
            .that(inPurePackages())
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "org.apache.pekko..",
                "scala..",
                "org.lmdbjava..",
                "io.grpc..",
                "com.google.protobuf..",
                "java.net..",
                "java.nio.file..",
                "java.nio.channels..",
                "java.util.concurrent..",
                "org.slf4j..",
                root + "." + LOG,
                root + "." + THREADS,
                root + "." + OS,
                "ch.qos.logback..")
            .as("pure packages import no library, no I/O and no threads"));
    rules.put(
        "threads",
        noClasses()
            .that(inPurePackages())
            .should()
            .dependOnClassesThat(named("java.lang.Thread", "java.security.SecureRandom"))
            .as("pure packages create no threads and no unseeded random numbers"));
    rules.put(
        "calls",
        classes()
            .that(inPurePackages())
            .should(callOnlyDeterministicMethods())
            .as("pure packages call only deterministic methods"));
    rules.put(
        "order",
        classes()
            .that(inPurePackages())
            .should(neverIterateHashTables())
            .as("pure packages iterate in a defined order"));
    rules.put(
        "jdk",
        classes()
            .that(new PackagePredicate("in x509", "net.x509"::equals))
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "javax..", "org.jspecify..", root + "..", "")
            .as("x509 needs no library, since the client's artifact has it"));
    rules.put("handlers", servedByGeneratedHandlers());
    rules.put("clock", clientUsesItsClock());
    rules.put("pool", clientAvoidsTheCommonPool());
    rules.put("recipes", recipesActThroughTheirScope());
    addOwnersOfLibraries(rules);
    return rules;
  }

  private void addOwnersOfLibraries(Map<String, ArchRule> rules) {
    rules.put("lmdbjava", importedOnlyBy("org.lmdbjava..", "storage.lmdb"));
    rules.put(
        "opentelemetry",
        importedOnlyBy(
            "io.opentelemetry..", "server.ops.tracing", "client.opentelemetry", "client.spring"));
    rules.put(
        "spring",
        importedOnlyBy(
            "org.springframework.[beans|boot|context|core|test]..",
            "client.spring",
            "junit.spring"));
    rules.put(
        "micrometer", importedOnlyBy("io.micrometer..", "client.micrometer", "client.spring"));
    rules.put(
        "jupiter",
        noClasses()
            .that()
            .resideOutsideOfPackages(root + ".junit..", root + ".chaos.junit")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.junit..")
            .as("only extensions of JUnit import it, since only tests have it"));
  }

  /**
   * The listed package that contains {@code packageName}, relative to the root: {@code core.raft}
   * for {@code core.raft.quorum}. Empty outside the root.
   */
  String listedPackage(String packageName) {
    if (!packageName.startsWith(root + ".")) {
      return "";
    }
    String below = packageName.substring(root.length() + 1);
    while (!MAY_IMPORT.containsKey(below) && below.contains(".")) {
      below = below.substring(0, below.lastIndexOf('.'));
    }
    return below;
  }

  private static boolean mayImport(String own, String target) {
    return List.of("", own, LOG).contains(target)
        || (List.of(THREADS, OS).contains(target) && !own.matches("client.*|net\\.(dns|x509)"))
        || MAY_IMPORT.getOrDefault(own, Set.of()).contains(target);
  }

  /**
   * The imports of a source file that its package must not have. Class files lack those that are
   * unused, hidden by another type, or only needed for Javadoc and constants.
   */
  List<String> forbiddenImports(String source) {
    List<String> names = DECLARATION.matcher(source).results().map(each -> each.group(1)).toList();
    return names.stream()
        .filter(name -> !mayImport(listedPackage(names.get(0)), listedPackage(name)))
        .toList();
  }

  private ArchRule recipesActThroughTheirScope() {
    String impure =
        "java\\.util\\.concurrent\\.(?!TimeUnit|CompletionStage).*"
            + "|java\\.lang\\.(Thread|System\\$Logger)"
            + "|.*\\.client\\.(wire\\..*|flow\\..*|driver\\.(Driver|Operation))";
    return classes()
        .that()
        .resideInAPackage(root + ".client.recipe.core")
        .should()
        .onlyDependOnClassesThat()
        .haveNameNotMatching(impure)
        .andShould(callOnlyDeterministicMethods())
        .andShould(neverIterateHashTables())
        .as("the cores of recipes are deterministic, and act only through their scope");
  }

  private ArchRule clientUsesItsClock() {
    return noClasses()
        .that(new PackagePredicate("in the client", name -> name.startsWith("client")))
        .and(DescribedPredicate.not(named(root + ".client.wire.ClientClock")))
        .and(DescribedPredicate.not(named(root + ".client.flow.Timers")))
        .should()
        .accessTargetWhere(DescribedPredicate.describe("is a clock", Layers::bypassesClock))
        .as("the client reads the time and schedules on event loops only through ClientClock");
  }

  private static boolean bypassesClock(JavaAccess<?> call) {
    return call.getTargetOwner().isEquivalentTo(System.class)
        ? Set.of("nanoTime", "currentTimeMillis").contains(call.getName())
        : call.getTargetOwner().isAssignableTo(ScheduledExecutorService.class)
            && call.getName().startsWith("schedule");
  }

  private ArchRule clientAvoidsTheCommonPool() {
    return noClasses()
        .that(
            new PackagePredicate(
                "in the client", name -> name.matches("client.*|net\\.(dns|x509)")))
        .should()
        .accessTargetWhere(DescribedPredicate.describe("is shared", Layers::usesCommonPool))
        .as("the client needs neither the common pool nor its timer, which applications can block");
  }

  private static boolean usesCommonPool(JavaAccess<?> call) {
    if (call.getTargetOwner().isAssignableTo(CompletionStage.class)) {
      return call.getName().endsWith("Async")
          ? !call.getTarget().getFullName().endsWith(".Executor)")
          : call.getName().matches("orTimeout|completeOnTimeout|delayedExecutor|defaultExecutor");
    }
    return call.getTargetOwner().getPackageName().startsWith("java.util")
        && call.getName().matches("commonPool|parallel.*");
  }

  private ArchRule servedByGeneratedHandlers() {
    return noClasses()
        .that(new PackagePredicate("outside of net.grpc", name -> !name.equals("net.grpc")))
        .should()
        .callMethodWhere(DescribedPredicate.describe("adds a method", Layers::bypassesHandlers))
        .as("generated handlers of Pekko gRPC serve every method but Watch");
  }

  private static boolean bypassesHandlers(JavaAccess<?> call) {
    return call.getTargetOwner().isEquivalentTo(MethodTable.Builder.class)
        && Set.of("unary", "waitingUnary", "serverStream", "bidiStream").contains(call.getName())
        && !(call.getOriginOwner().isEquivalentTo(WatchService.class)
            && call.getName().equals("bidiStream"));
  }

  private ArchRule importedOnlyBy(String library, String... packages) {
    List<String> owners = List.of(packages);
    return noClasses()
        .that(new PackagePredicate("outside of " + owners, name -> !owners.contains(name)))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .as("only " + owners + " import " + library);
  }

  private DescribedPredicate<JavaClass> inPurePackages() {
    return new PackagePredicate(
        "in a pure package", name -> name.equals("base") || name.startsWith("core."));
  }

  private static DescribedPredicate<JavaClass> named(String... names) {
    return DescribedPredicate.describe(
        "are " + List.of(names), javaClass -> List.of(names).contains(javaClass.getName()));
  }

  private ArchCondition<JavaClass> importOnlyAllowedPackages() {
    return new ArchCondition<>("import only allowed packages") {
      @Override
      public void check(JavaClass from, ConditionEvents events) {
        String own = listedPackage(from.getPackageName());
        if (!MAY_IMPORT.containsKey(own)) {
          events.add(
              SimpleConditionEvent.violated(
                  from, from.getName() + " is in an unlisted package, add " + own + " to Layers"));
          return;
        }
        for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
          String target =
              listedPackage(dependency.getTargetClass().getBaseComponentType().getPackageName());
          if (!mayImport(own, target)) {
            events.add(SimpleConditionEvent.violated(from, dependency.getDescription()));
          }
        }
      }
    };
  }

  private static ArchCondition<JavaClass> callOnlyDeterministicMethods() {
    return new ArchCondition<>(
        "call no clock, no unseeded random, no collection without an order") {
      @Override
      public void check(JavaClass from, ConditionEvents events) {
        for (JavaAccess<?> access : from.getAccessesFromSelf()) {
          String owner = access.getTargetOwner().getName();
          boolean unseeded =
              owner.equals("java.util.Random")
                  && access.getName().equals("<init>")
                  && access.getDescription().contains("<init>()");
          boolean impure =
              IMPURE_CALLS.getOrDefault(owner, Set.of()).contains(access.getName())
                  && !ONE_ENTRY.matcher(access.getDescription()).find();
          if (unseeded || impure) {
            events.add(SimpleConditionEvent.violated(from, access.getDescription()));
          }
        }
      }
    };
  }

  /**
   * Recognizes a hash table by its static type only; {@code TidyTest} ensures that it is declared.
   */
  private static ArchCondition<JavaClass> neverIterateHashTables() {
    Set<String> hashes = Set.of("java.util.HashMap", "java.util.HashSet");
    return new ArchCondition<>("never iterate a hash table") {
      @Override
      public void check(JavaClass from, ConditionEvents events) {
        for (JavaAccess<?> access : from.getAccessesFromSelf()) {
          if (hashes.contains(access.getTargetOwner().getName())
              && ITERATION.contains(access.getName())) {
            events.add(SimpleConditionEvent.violated(from, access.getDescription()));
          }
        }
      }
    };
  }

  private final class PackagePredicate extends DescribedPredicate<JavaClass> {
    private final Predicate<String> names;

    PackagePredicate(String description, Predicate<String> names) {
      super(description);
      this.names = names;
    }

    @Override
    public boolean test(JavaClass javaClass) {
      return names.test(listedPackage(javaClass.getPackageName()));
    }
  }
}
