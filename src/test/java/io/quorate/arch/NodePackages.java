package io.quorate.arch;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Map;
import java.util.Set;

/**
 * The packages below {@code node}, and which of the others each may import. There are no cycles:
 * {@code node} itself assembles a member and may import all of them, and none may import it.
 */
final class NodePackages {
  private static final Map<String, Set<String>> MAY_IMPORT =
      Map.ofEntries(
          Map.entry("config", Set.of()),
          Map.entry("threads", Set.of()),
          Map.entry("request", Set.of()),
          Map.entry("fleet", Set.of()),
          Map.entry("commands", Set.of()),
          Map.entry("datadir", Set.of("config", "store", "integrity")),
          Map.entry("etcdformat", Set.of("commands", "config", "datadir", "integrity", "store")),
          Map.entry("takeover", Set.of("config", "datadir", "etcdformat", "members", "store")),
          Map.entry("store", Set.of("config", "threads")),
          Map.entry("apply", Set.of("config", "threads", "request", "store")),
          Map.entry("raft", Set.of("config", "threads", "request", "apply")),
          Map.entry("lease", Set.of("request", "store")),
          Map.entry("watch", Set.of("store")),
          Map.entry("undo", Set.of("config", "threads", "store")),
          Map.entry("space", Set.of("threads", "request", "store", "apply")),
          Map.entry("snapshot", Set.of("threads", "store", "raft")),
          Map.entry("members", Set.of("config", "threads", "request", "apply", "raft", "snapshot")),
          Map.entry("integrity", Set.of("config", "threads", "store", "apply", "raft", "members")));

  private NodePackages() {}

  /** The rule for the packages below {@code root}{@code .node}. */
  static ArchRule rule(String root) {
    String node = root + ".node.";
    return classes()
        .that()
        .resideInAPackage(root + ".node.*..")
        .should(importOnlyAllowedPackages(node))
        .as("packages below node import only those that they may");
  }

  private static ArchCondition<JavaClass> importOnlyAllowedPackages(String node) {
    return new ArchCondition<>("import only allowed packages") {
      @Override
      public void check(JavaClass from, ConditionEvents events) {
        String own = below(node, from.getPackageName());
        Set<String> allowed = MAY_IMPORT.getOrDefault(own, Set.of());
        for (Dependency dependency : from.getDirectDependenciesFromSelf()) {
          String target = dependency.getTargetClass().getBaseComponentType().getPackageName() + ".";
          if (target.startsWith(node)) {
            String other = below(node, target);
            if (!other.equals(own) && !allowed.contains(other)) {
              events.add(SimpleConditionEvent.violated(from, dependency.getDescription()));
            }
          }
        }
      }
    };
  }

  /** The first name behind {@code node}; empty for {@code node} itself. */
  private static String below(String node, String packageName) {
    String rest = packageName.substring(node.length());
    int dot = rest.indexOf('.');
    return dot < 0 ? rest : rest.substring(0, dot);
  }
}
