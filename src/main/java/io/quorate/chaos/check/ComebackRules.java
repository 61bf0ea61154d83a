package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks registrations and candidacies against the lists that their clients read. The key comes
 * back with its latest value until it is closed, and never after that. A candidate reports gains
 * and losses in turn; {@link LockRules} checks its leaderships.
 *
 * <p>Memory: one entry for each value and each key.
 */
public final class ComebackRules implements Checker {
  /** How long a key may be missing while there is no fault and its client gets answers. */
  public static final Duration ABSENCE_MAX = Duration.ofSeconds(15);

  /** The most time between two answers that counts, since the cluster may have been unavailable. */
  private static final long GAP_NANOS_MAX = 1_000_000_000L;

  @Override
  public List<Finding> check(History history) {
    Rules rules = new Rules(new FaultFreeTime(history));
    Map<String, ClientCheck> clients = new LinkedHashMap<>();
    // The facts of one client are recorded in their order.
    for (Fact fact : history.facts()) {
      if (fact instanceof Fact.Presence it) {
        clients.computeIfAbsent(it.client(), name -> new ClientCheck(rules)).onPresence(it);
      } else if (fact instanceof Fact.Operation it && clients.get(it.client()) != null) {
        clients.get(it.client()).onOperation(it);
      } else if (fact instanceof Fact.LockUpdate it && clients.get(it.client()) != null) {
        clients.get(it.client()).onLeadership(it);
      }
    }
    List<Finding> findings = new ArrayList<>();
    for (FindingBuilder each : List.of(rules.returns, rules.values, rules.closed)) {
      if (!each.isEmpty()) {
        findings.add(each.build("lists"));
      }
    }
    if (!rules.turns.isEmpty()) {
      findings.add(rules.turns.build("gains and losses"));
    }
    return findings;
  }

  /** What the checks of all clients share. */
  private static final class Rules {
    final FindingBuilder returns = new FindingBuilder("comeback: a lost key comes back");
    final FindingBuilder values = new FindingBuilder("comeback: no earlier value comes back");
    final FindingBuilder closed = new FindingBuilder("comeback: no key remains after its close");
    final FindingBuilder turns = new FindingBuilder("comeback: gains and losses alternate");
    final FaultFreeTime time;

    Rules(FaultFreeTime time) {
      this.time = time;
    }
  }

  /** A list that showed the value with this number. */
  private record Seen(int number, Fact.Operation list) {}

  /** Consecutive lists without the wanted value, and the time that counts between them. */
  private record Absence(Fact.Operation first, Fact.Operation last, long nanos) {}

  private static final class ClientCheck {
    private final Rules rules;
    private final HashMap<String, Integer> numbers = new HashMap<>();
    private final HashMap<String, Seen> latestByKey = new HashMap<>();
    private Fact.@Nullable Presence presence;
    private Fact.@Nullable LockUpdate leadership;
    private @Nullable Absence absence;

    ClientCheck(Rules rules) {
      this.rules = rules;
    }

    void onPresence(Fact.Presence next) {
      presence = next;
      absence = null;
      numbers.putIfAbsent(next.value(), numbers.size());
    }

    void onLeadership(Fact.LockUpdate next) {
      rules.turns.countChecked();
      if (next.isHeld() == (leadership != null && leadership.isHeld())) {
        rules.turns.broken(
            next.client() + " reported a " + (next.isHeld() ? "gain" : "loss") + " out of turn",
            leadership == null ? List.of(next) : List.of(leadership, next));
      }
      leadership = next;
    }

    void onOperation(Fact.Operation operation) {
      Fact.Presence now = presence;
      if (now == null || !operation.stepsDone().equals(List.of(new Step.Range(now.prefix())))) {
        return;
      }
      List<KeyState> rows = operation.reply().orElseThrow().results().get(0).rows();
      rows.forEach(row -> checkValue(row, operation));
      boolean isThere = rows.stream().anyMatch(row -> row.value().equals(now.value()));
      if (now.isWanted()) {
        rules.returns.countChecked();
        absence = isThere ? null : extendAbsence(now, operation);
      } else {
        rules.closed.countChecked();
        if (isThere) {
          rules.closed.broken(now.value() + " was listed after its close", List.of(now, operation));
        }
      }
    }

    private Absence extendAbsence(Fact.Presence wanted, Fact.Operation list) {
      Absence before = absence == null ? new Absence(list, list, 0) : absence;
      long gap = Math.min(GAP_NANOS_MAX, rules.time.between(before.last().at(), list.at()));
      long limit = ABSENCE_MAX.toNanos();
      if (before.nanos() <= limit && before.nanos() + gap > limit) {
        rules.returns.broken(
            wanted.value() + " was missing for " + ABSENCE_MAX.toSeconds() + " s without a fault",
            List.of(wanted, before.first(), list));
      }
      return new Absence(before.first(), list, before.nanos() + gap);
    }

    private void checkValue(KeyState row, Fact.Operation list) {
      Integer number = numbers.get(row.value());
      if (number == null) {
        return;
      }
      rules.values.countChecked();
      Seen latest = latestByKey.get(row.key());
      if (latest != null && number < latest.number()) {
        rules.values.broken(
            row.key() + " went back to " + row.value(), List.of(latest.list(), list));
      } else {
        latestByKey.put(row.key(), new Seen(number, list));
      }
    }
  }
}
