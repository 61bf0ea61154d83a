package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.KeyState;
import io.quorate.chaos.history.Step;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks whether transactions over lists are strictly serializable, without using revisions. This
 * is the list-append checker of Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from
 * Experimental Observations" (VLDB 2020). The longest version of a list shows the order of its
 * appends, and so which versions precede and follow each read. Cycles of these dependencies and of
 * real time are anomalies.
 *
 * <p>Exactly one operation appends each element. An operation with an unknown outcome is a
 * transaction only if one of its elements was observed. Serializable reads may be stale, so they
 * have no realtime edges.
 *
 * <p>Time and memory are linear in the transactions and the elements of the longest lists, except
 * for the search for a short cycle, which {@link DependencyCycles} bounds.
 */
public final class ListAppend implements Checker {
  private final String workload;

  /**
   * Creates a checker.
   *
   * @param workload the workload whose operations append
   */
  public ListAppend(String workload) {
    this.workload = workload;
  }

  @Override
  public List<Finding> check(History history) {
    List<Fact.Operation> operations = history.operations(workload);
    if (operations.isEmpty()) {
      return List.of();
    }
    Set<String> keys = new TreeSet<>();
    for (Fact.Operation each : operations) {
      addKeys(each.request().success(), keys);
      addKeys(each.request().failure(), keys);
    }
    return new ListAnalysis(operations, keys, history.of(Fact.State.class)).findings();
  }

  private static void addKeys(List<Step> steps, Set<String> keys) {
    for (Step step : steps) {
      if (step instanceof Step.Write it) {
        keys.add(it.key());
      }
    }
  }

  /** One pass over a history. */
  private static final class ListAnalysis {
    private final ListAppendFindings findings = new ListAppendFindings();
    private final VersionOrders lists = new VersionOrders();
    private final HashMap<VersionOrders.Element, ListTransaction> writers = new HashMap<>();
    private final HashMap<VersionOrders.Element, ListTransaction> refusedBy = new HashMap<>();
    private final List<ListTransaction> all = new ArrayList<>();
    private final List<ListTransaction> unknown;
    private final List<VersionOrders.ObservedList> finalLists = new ArrayList<>();

    ListAnalysis(List<Fact.Operation> operations, Set<String> keys, List<Fact.State> states) {
      for (Fact.Operation each : operations) {
        all.add(ListTransaction.of(all.size(), each, keys));
      }
      unknown = all.stream().filter(ListTransaction::isUnknown).toList();
      long newest = states.stream().mapToLong(Fact.State::revision).max().orElse(0);
      for (Fact.State state : states) {
        if (state.revision() == newest) {
          HashMap<String, String> values = new HashMap<>();
          for (KeyState row : state.rows()) {
            values.put(row.key(), row.value());
          }
          for (String key : keys) {
            finalLists.add(
                new VersionOrders.ObservedList(key, values.getOrDefault(key, ""), state));
          }
        }
      }
    }

    List<Finding> findings() {
      for (ListTransaction each : all) {
        findWriters(each);
      }
      List<ListTransaction> transactions = transactions();
      checkElements();
      for (ListTransaction each : transactions) {
        findings.internal.countChecked();
        if (!each.conflict().isEmpty()) {
          findings.internal.broken(
              each.operation().client() + ": " + each.conflict(), List.of(each.operation()));
        }
        each.reads().forEach(copy -> checkList(copy, each));
        each.writes().forEach(copy -> checkList(copy, each));
      }
      finalLists.forEach(this::checkFinalList);
      findings.serial.countChecked(transactions.size());
      new DependencyCycles(transactions, lists, writers).check(findings.serial);
      return findings.findings();
    }

    private void findWriters(ListTransaction transaction) {
      transaction.refused().forEach(element -> refusedBy.putIfAbsent(element, transaction));
      for (VersionOrders.ObservedList version : transaction.writes()) {
        VersionOrders.Element element = ListTransaction.element(version);
        ListTransaction other = writers.get(element);
        if (other == null || (other.isUnknown() && transaction.isDone())) {
          writers.put(element, transaction);
        } else if (other.number() != transaction.number()
            && other.isDone()
            && transaction.isDone()) {
          findings.serial.inconclusive(
              element.name() + " was appended to " + element.key() + " by two operations");
        }
      }
    }

    /**
     * Returns the operations that took effect: the answered ones, and those with an observed
     * element. Their own lists may show elements of further operations, so this repeats until a
     * round finds none.
     */
    private List<ListTransaction> transactions() {
      for (ListTransaction each : all) {
        if (each.isDone()) {
          observe(each);
        }
      }
      finalLists.forEach(lists::observe);
      BitSet seen = new BitSet();
      boolean hasGrown = true;
      while (hasGrown) {
        lists.order();
        hasGrown = false;
        for (ListTransaction each : unknown) {
          if (!seen.get(each.number()) && isObserved(each)) {
            observe(each);
            seen.set(each.number());
            hasGrown = true;
          }
        }
      }
      return all.stream().filter(each -> each.isDone() || seen.get(each.number())).toList();
    }

    private void observe(ListTransaction transaction) {
      transaction.reads().forEach(lists::observe);
      transaction.writes().forEach(lists::observe);
    }

    private boolean isObserved(ListTransaction transaction) {
      return transaction.writes().stream()
          .map(ListTransaction::element)
          .anyMatch(it -> lists.indexOf(it) >= 0 && isWriter(transaction, it));
    }

    private boolean isWriter(ListTransaction transaction, VersionOrders.Element element) {
      ListTransaction writer = writers.get(element);
      return writer != null && writer.number() == transaction.number();
    }

    private void checkElements() {
      for (String key : lists.keys()) {
        Fact seen = lists.longest(key).observedBy();
        List<String> order = lists.order(key);
        for (int i = 0; i < order.size(); i++) {
          VersionOrders.Element element = new VersionOrders.Element(key, order.get(i));
          checkElement(element, seen);
          if (lists.indexOf(element) != i) {
            findings.elements.broken(key + " holds " + element.name() + " twice", List.of(seen));
          }
        }
      }
    }

    private void checkElement(VersionOrders.Element element, Fact seen) {
      findings.aborted.countChecked();
      findings.elements.countChecked();
      if (writers.containsKey(element)) {
        return;
      }
      ListTransaction refuser = refusedBy.get(element);
      if (refuser == null) {
        findings.elements.broken(
            element.key() + " holds " + element.name() + ", which nobody appended", List.of(seen));
      } else {
        findings.aborted.broken(
            element.key() + " holds " + element.name() + ", which was refused",
            List.of(refuser.operation(), seen));
      }
    }

    private void checkList(VersionOrders.ObservedList version, ListTransaction reader) {
      findings.orders.countChecked();
      if (!lists.isPrefix(version)) {
        VersionOrders.ObservedList whole = lists.longest(version.key());
        findings.orders.broken(
            version.key() + " is [" + version.list() + "] and [" + whole.list() + "]",
            List.of(version.observedBy(), whole.observedBy()));
        VersionOrders.split(version.list())
            .forEach(name ->
                checkElement(new VersionOrders.Element(version.key(), name), version.observedBy()));
      }
      findings.intermediate.countChecked();
      ListTransaction writer = writers.get(ListTransaction.element(version));
      if (writer == null || writer.number() == reader.number()) {
        return;
      }
      for (VersionOrders.ObservedList later : writer.writes()) {
        if (later.key().equals(version.key()) && later.list().length() > version.list().length()) {
          findings.intermediate.broken(
              version.key() + " was read as [" + version.list() + "], an intermediate version",
              List.of(writer.operation(), reader.operation()));
        }
      }
    }

    private void checkFinalList(VersionOrders.ObservedList version) {
      findings.orders.countChecked();
      VersionOrders.ObservedList whole = lists.longest(version.key());
      if (!version.list().equals(whole.list())) {
        findings.orders.broken(
            version.key() + " ends as [" + version.list() + "], but was [" + whole.list() + "]",
            List.of(whole.observedBy(), version.observedBy()));
      }
    }
  }
}
