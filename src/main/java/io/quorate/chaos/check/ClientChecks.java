package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reports the guarantees that clients have checked while they ran. */
public final class ClientChecks implements Checker {
  @Override
  public List<Finding> check(History history) {
    Map<String, FindingBuilder> byPromise = new LinkedHashMap<>();
    for (Fact.Checked each : history.of(Fact.Checked.class)) {
      FindingBuilder finding = byPromise.computeIfAbsent(each.promise(), FindingBuilder::new);
      finding.countChecked(each.count());
      if (!each.violation().isEmpty()) {
        finding.broken(each.member() + ": " + each.violation(), List.of(each));
      }
    }
    return byPromise.values().stream().map(finding -> finding.build("answers")).toList();
  }
}
