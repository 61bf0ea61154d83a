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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The packages of the tree, and which of the others each may import. {@code root} is their parent
 * package: the real one, or that of the examples that violate each rule.
 */
final class Layers {
  private static final Set<String> PURE =
      Set.of("base", "raft", "mvcc", "lease", "watch", "auth", "apply", "admission");

  private static final Set<String> BELOW_NODE =
      Set.of(
          "base", "files", "raft", "mvcc", "lease", "watch", "auth", "apply", "lmdb", "journal",
          "tls", "link", "metrics");

  /** Packages below {@code server} that have rules of their own. */
  private static final List<String> SERVER_PACKAGES =
      List.of(
          "server.transport",
          "server.grpc",
          "server.admission",
          "server.api",
          "server.auth",
          "server.gateway",
          "server.http",
          "server.tracing",
          "server.discovery",
          "server.config",
          "server.datadir",
          "server.log",
          "server.bootstrap",
          "server.kubernetes",
          "server.registry",
          "server.training");

  /** What each package may import besides itself. Packages that are not listed are violations. */
  private static final Map<String, Set<String>> MAY_IMPORT =
      Map.ofEntries(
          Map.entry("base", Set.of()),
          Map.entry("ports", Set.of()),
          Map.entry("proto", Set.of()),
          Map.entry("raft", Set.of("base")),
          Map.entry("mvcc", Set.of("base")),
          Map.entry("lease", Set.of("base")),
          Map.entry("watch", Set.of("base", "mvcc")),
          Map.entry("auth", Set.of("base")),
          Map.entry("apply", Set.of("base", "mvcc", "lease", "watch", "auth")),
          Map.entry("admission", Set.of("base")),
          // Counters of the actors and connections; no core imports them.
          Map.entry("metrics", Set.of("base")),
          Map.entry("lmdb", Set.of("base", "files", "mvcc", "lease", "watch", "auth", "apply")),
          Map.entry("files", Set.of()),
          Map.entry("journal", Set.of("base", "files", "raft")),
          // Shared with the client, so it uses nothing but the JDK.
          Map.entry("x509", Set.of("base")),
          Map.entry("tls", Set.of("base", "x509")),
          Map.entry("sockets", Set.of("base")),
          Map.entry("link", Set.of("base", "raft", "tls", "sockets", "metrics")),
          Map.entry("node", BELOW_NODE),
          // Sees Raft through an interface of its own, so that consensus never waits for it.
          Map.entry("fleet", Set.of("base", "apply", "tls")),
          // HTTP connections, gRPC on them, and the services on that.
          Map.entry("server.transport", Set.of("base", "tls", "sockets")),
          Map.entry("server.grpc", Set.of("base", "metrics", "server.transport")),
          Map.entry(
              "server.admission",
              Set.of("base", "admission", "metrics", "proto", "server.config", "server.grpc")),
          Map.entry("server.auth", Set.of("base", "auth", "x509", "server.config")),
          Map.entry("server.api", with(BELOW_NODE, "node", "proto", "server.grpc", "server.auth")),
          // JSON for the services of the gRPC port.
          Map.entry("server.gateway", Set.of("base", "proto", "server.transport", "server.grpc")),
          // Plain HTTP is one of the things that the gRPC port serves.
          Map.entry("server.http", with(BELOW_NODE, "node", "fleet", "proto", "server.grpc")),
          // Loaded only where a flag asks for it.
          Map.entry(
              "server.tracing",
              Set.of("base", "apply", "raft", "node", "proto", "server.config", "server.grpc")),
          Map.entry("server.discovery", Set.of("base", "tls")),
          // From flags to a running member: each of these builds on the ones before it.
          Map.entry("server.config", Set.of("base", "tls", "server.discovery")),
          Map.entry("server.log", Set.of("files", "server.config")),
          Map.entry(
              "server.datadir", Set.of("base", "files", "apply", "lmdb", "node", "server.config")),
          Map.entry(
              "server.bootstrap",
              Set.of("base", "apply", "node", "tls", "server.config", "server.datadir")),
          Map.entry(
              "server.kubernetes",
              Set.of(
                  "base",
                  "apply",
                  "node",
                  "tls",
                  "server.discovery",
                  "server.config",
                  "server.datadir",
                  "server.bootstrap")),
          // Uses the client of another cluster; loaded only where a flag asks for it.
          Map.entry("server.registry", Set.of("base", "client", "server.config", "server.datadir")),
          Map.entry(
              "server.training",
              Set.of("ports", "tls", "server.config", "server.datadir", "server.bootstrap")),
          Map.entry(
              "server",
              with(
                  with(BELOW_NODE, "cli", "node", "fleet"),
                  SERVER_PACKAGES.toArray(String[]::new))),
          // Members within the JVM of another program, and in its tests.
          Map.entry(
              "embedded",
              Set.of(
                  "base",
                  "files",
                  "ports",
                  "server",
                  "server.config",
                  "server.datadir",
                  "server.bootstrap")),
          Map.entry("junit", Set.of("base", "client", "embedded")),
          // Runs in the build, on the jar of all others, and finds settings as a member does.
          Map.entry("pack", Set.of("node")),
          Map.entry("cli", Set.of("base")),
          Map.entry("client", Set.of("base", "proto", "x509")),
          // Saves snapshots as utl does, and finds endpoints by DNS as members do.
          Map.entry(
              "ctl", Set.of("base", "cli", "ports", "proto", "client", "server.discovery", "utl")),
          // Its core reads only names; the rest uses the packages that restore a snapshot.
          Map.entry(
              "backup",
              Set.of(
                  "base",
                  "files",
                  "client",
                  "mvcc",
                  "auth",
                  "apply",
                  "lmdb",
                  "node",
                  "server.config",
                  "server.datadir")),
          Map.entry("chaos", Set.of("base", "cli", "ports", "proto", "client")),
          // The file format of etcd's store, and what etcd keeps in it.
          Map.entry("bbolt", Set.of("base")),
          Map.entry(
              "etcd",
              Set.of(
                  "base",
                  "files",
                  "mvcc",
                  "auth",
                  "apply",
                  "lmdb",
                  "node",
                  "proto",
                  "bbolt",
                  "offline",
                  "server.config",
                  "server.datadir",
                  "server.api")),
          // The files of stopped members.
          Map.entry("offline", with(BELOW_NODE, "node", "server.config", "server.datadir")),
          // The packages that own the file formats read and write them.
          Map.entry(
              "utl",
              Set.of(
                  "base",
                  "cli",
                  "files",
                  "client",
                  "mvcc",
                  "lmdb",
                  "etcd",
                  "offline",
                  "server",
                  "server.config",
                  "server.datadir",
                  "backup")),
          // In the jar of the chaos harness, whose reports and programs it shares.
          Map.entry("bench", Set.of("base", "cli", "ports", "proto", "client", "chaos")));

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

  private final String root;

  Layers(String root) {
    this.root = root;
  }

  private static Set<String> with(Set<String> names, String... more) {
    Set<String> all = new HashSet<>(names);
    all.addAll(List.of(more));
    return Set.copyOf(all);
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
            .that(new PackagePredicate("in x509", "x509"::equals))
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "javax..", "org.jspecify..", root + "..", "")
            .as("x509 needs no library, since the client's artifact has it"));
    rules.put("lmdbjava", importedOnlyBy("lmdb", "org.lmdbjava.."));
    rules.put("opentelemetry", importedOnlyBy("server.tracing", "io.opentelemetry.."));
    rules.put(
        "jupiter",
        noClasses()
            .that()
            .resideOutsideOfPackages(root + ".junit", root + ".chaos.junit")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.junit..")
            .as("only extensions of JUnit import it, since only tests have it"));
    return rules;
  }

  /**
   * The listed package that contains {@code packageName}, relative to the root: {@code raft} for
   * {@code raft.quorum}. Empty outside the root.
   */
  String listedPackage(String packageName) {
    if (!packageName.startsWith(root + ".")) {
      return "";
    }
    String below = packageName.substring(root.length() + 1);
    for (String own : SERVER_PACKAGES) {
      if (below.equals(own) || below.startsWith(own + ".")) {
        return own;
      }
    }
    int dot = below.indexOf('.');
    return dot < 0 ? below : below.substring(0, dot);
  }

  private ArchRule importedOnlyBy(String owner, String library) {
    return noClasses()
        .that(new PackagePredicate("outside of " + owner, name -> !name.equals(owner)))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .as("only " + owner + " imports " + library);
  }

  private DescribedPredicate<JavaClass> inPurePackages() {
    return new PackagePredicate("in a pure package", PURE::contains);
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
        Set<String> allowed = MAY_IMPORT.get(own);
        if (allowed == null) {
          events.add(
              SimpleConditionEvent.violated(
                  from, from.getName() + " is in an unlisted package, add " + own + " to Layers"));
          return;
        }
        for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
          String target =
              listedPackage(dependency.getTargetClass().getBaseComponentType().getPackageName());
          if (!target.isEmpty() && !target.equals(own) && !allowed.contains(target)) {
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
