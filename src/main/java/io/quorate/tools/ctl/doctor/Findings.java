package io.quorate.tools.ctl.doctor;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the checks have found. What several members share is listed once, to fit a screen. */
final class Findings {
  private final Map<Finding, Set<String>> found = new LinkedHashMap<>();
  private final Map<String, Set<String>> unchecked = new LinkedHashMap<>();

  /** A problem makes the command fail; advice does not. */
  record Finding(Fault fault, boolean isProblem, String remedy) {}

  void problem(Fault fault, String evidence, String remedy) {
    add(fault, true, evidence, remedy);
  }

  void advice(Fault fault, String evidence, String remedy) {
    add(fault, false, evidence, remedy);
  }

  void add(Fault fault, boolean isProblem, String evidence, String remedy) {
    found
        .computeIfAbsent(new Finding(fault, isProblem, remedy), same -> new LinkedHashSet<>())
        .add(evidence);
  }

  void skip(String what, String why) {
    unchecked.computeIfAbsent(why, same -> new LinkedHashSet<>()).add(what);
  }

  /** The problems, then the advice. */
  List<Finding> all() {
    return found.keySet().stream()
        .sorted(Comparator.comparing((Finding f) -> !f.isProblem()).thenComparing(Finding::fault))
        .toList();
  }

  List<String> evidence(Finding finding) {
    return List.copyOf(found.getOrDefault(finding, Set.of()));
  }

  long problems() {
    return found.keySet().stream().filter(Finding::isProblem).count();
  }

  /** What was not checked, by reason. */
  Map<String, Set<String>> unchecked() {
    return unchecked;
  }

  /** One line for each reason of {@link #unchecked}. */
  List<String> uncheckedLines() {
    return unchecked.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }
}
