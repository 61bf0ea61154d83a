package io.quorate.server.config;

import java.util.ArrayList;
import java.util.List;

/** Collects what the readers of variables and of the file find, in order. Not thread-safe. */
record Findings(List<ConfigException> problems, List<FlagNotice> notices) {
  Findings() {
    this(new ArrayList<>(), new ArrayList<>());
  }

  void throwFirstProblem() throws ConfigException {
    if (!problems.isEmpty()) {
      throw problems.get(0);
    }
  }
}
