package io.quorate.chaos;

import io.quorate.platform.process.ShellWords;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The choice of the cluster to test. */
sealed interface Target {
  /** The largest number of members. */
  int MEMBERS_MAX = 7;

  /** Returns the flags for this target. */
  Map<String, String> toFlags();

  /**
   * A cluster that the harness starts.
   *
   * @param command the program of a member with its first arguments
   * @param members the number of members that vote
   * @param sites whether all but the last have a higher leader priority, and a read replica joins
   */
  record Local(List<String> command, int members, boolean sites) implements Target {
    /** Copies the list and checks the number. */
    public Local {
      command = List.copyOf(command);
      check(members);
    }

    @Override
    public Map<String, String> toFlags() {
      Map<String, String> text = new LinkedHashMap<>();
      text.put("--program", ShellWords.join(command));
      text.put("--members", Integer.toString(members));
      if (sites) {
        text.put("--sites", "true");
      }
      return text;
    }
  }

  /**
   * A cluster that the harness did not start.
   *
   * @param endpoints the URL of each member by name
   * @param hook the program for faults with its first arguments; empty if there is none
   */
  record External(Map<String, String> endpoints, List<String> hook) implements Target {
    /** Copies the collections and checks the number. */
    public External {
      endpoints = Collections.unmodifiableMap(new LinkedHashMap<>(endpoints));
      hook = List.copyOf(hook);
      check(endpoints.size());
    }

    /**
     * Parses the values of the flags.
     *
     * @param endpoints URLs separated by commas, each after a name and {@code =}, or named by its
     *     index
     */
    static External parse(String endpoints, String hook) {
      Map<String, String> byName = new LinkedHashMap<>();
      for (String each : endpoints.strip().split(" *, *", -1)) {
        int equals = each.indexOf('=');
        String name = equals > 0 ? each.substring(0, equals) : "m" + (byName.size() + 1);
        String url = each.substring(equals > 0 ? equals + 1 : 0);
        if (url.isBlank() || byName.put(name, url) != null) {
          throw new IllegalArgumentException(
              "--endpoints must be m1=http://host:port,m2=..., each name once, not " + endpoints);
        }
      }
      return new External(byName, ShellWords.split(hook));
    }

    @Override
    public Map<String, String> toFlags() {
      Map<String, String> text = new LinkedHashMap<>();
      List<String> named =
          endpoints.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue()).toList();
      text.put("--endpoints", String.join(",", named));
      text.put("--hook", ShellWords.join(hook));
      return text;
    }
  }

  private static void check(int members) {
    if (members < 1 || members > MEMBERS_MAX || members % 2 == 0) {
      throw new IllegalArgumentException("--members must be 1, 3, 5 or 7, not " + members);
    }
  }
}
