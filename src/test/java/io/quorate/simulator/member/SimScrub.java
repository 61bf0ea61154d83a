package io.quorate.simulator.member;

import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.node.integrity.Answer;
import io.quorate.node.integrity.Scrub;
import io.quorate.node.integrity.Verdict;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.Workload;
import io.quorate.storage.lmdb.CorruptStoreException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Scrub} of a process as {@code ScrubRunner} does, but without a pause between its
 * passes. A healthy member must have no finding, and must never enter quarantine.
 *
 * <p>Two faults act on what the scrub reads, and on no other reader. A damaged store fails every
 * read of revisions. A wrong check fails for the same rows on all members, which are healthy.
 */
final class SimScrub {
  private static final int STEP_MILLIS_MAX = 2_500;
  private static final int ANSWER_MILLIS_MAX = 400;

  /** A wrong check objects to the revisions that are a multiple of this. */
  private static final int WRONG_EVERY = 7;

  private final SimNode node;
  private final SimNode.World world;
  private final Scrub scrub;

  SimScrub(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
    this.scrub = new Scrub(node.id, true);
  }

  /** The process has started. */
  void start() {
    if (world.swarm().workload == Workload.API) {
      later(STEP_MILLIS_MAX, this::step);
    }
  }

  private void later(int millisMax, Runnable what) {
    node.process().later((1 + world.random().nextInt(millisMax)) * VirtualTime.MILLIS, what);
  }

  private void step() {
    if (node.isQuarantined()) {
      later(STEP_MILLIS_MAX, this::step);
      return;
    }
    Scrub.Question question;
    try (DiskView view = openView()) {
      question = scrub.read(view, checkpoint());
    }
    boolean damaged = node.disk().damaged;
    world
        .invariants()
        .check(
            scrub.finding() == null || damaged || world.swarm().wrongCheck,
            "the scrub of healthy member %d has a finding:%n%s",
            node.id,
            scrub.finding());
    Map<Long, Answer> answers = new TreeMap<>();
    if (question != null) {
      for (long member : members()) {
        node.askMember(member, other -> other.scrub().answer(question, node.id, answers));
      }
    }
    later(ANSWER_MILLIS_MAX, () -> judge(answers, damaged));
  }

  private Set<Long> members() {
    Set<Long> members = voters();
    members.addAll(node.machine().membership().learners());
    return members;
  }

  private Set<Long> voters() {
    Membership membership = node.machine().membership();
    Set<Long> voters = new TreeSet<>(membership.voters());
    voters.addAll(membership.outgoing());
    return voters;
  }

  private void answer(Scrub.Question question, long asker, Map<Long, Answer> answers) {
    node.process()
        .run(
            () -> {
              Answer answer = answer(question);
              if (answer != null) {
                world.network().carry(node.id, asker, () -> answers.put(node.id, answer));
              }
            });
  }

  private @Nullable Answer answer(Scrub.Question question) {
    if (node.isQuarantined()) {
      return null;
    }
    try (DiskView view = openView()) {
      return scrub.answer(view, checkpoint(), question);
    }
  }

  private void judge(Map<Long, Answer> answers, boolean damaged) {
    Verdict verdict = scrub.judge(answers, voters());
    boolean allowed =
        switch (verdict) {
          case SOUND, ASK_AGAIN -> true;
          case QUARANTINE -> damaged;
          case ALARM -> world.swarm().wrongCheck;
          case REBUILD -> false;
        };
    world
        .invariants()
        .check(allowed, "the scrub of member %d decides %s:%n%s", node.id, verdict, answers);
    if (verdict == Verdict.QUARANTINE) {
      world.stats().count(SimFault.FOUND_DAMAGE);
      node.quarantine();
      return;
    }
    if (verdict == Verdict.ALARM) {
      world.stats().count(SimFault.WRONG_CHECK);
    } else if (verdict == Verdict.SOUND && !answers.isEmpty()) {
      world.stats().count(SimFault.COMPARED_SCRUB);
    }
    later(STEP_MILLIS_MAX, this::step);
  }

  private Scrub.Checkpoint checkpoint() {
    SimDurableState disk = node.disk();
    return new Scrub.Checkpoint(disk.meta.revision(), disk.meta.compacted(), !disk.isCompacting());
  }

  private DiskView openView() {
    return filter(
        DiskView.class,
        node.disk().rows.openView(),
        result ->
            result instanceof DiskView.RevisionCursor cursor
                ? filter(DiskView.RevisionCursor.class, cursor, this::read)
                : result);
  }

  private Object read(Object result) {
    if (result instanceof RevisionRow row
        && (node.disk().damaged || (world.swarm().wrongCheck && row.main() % WRONG_EVERY == 0))) {
      throw new CorruptStoreException("row " + row.revision() + " has a wrong checksum");
    }
    return result;
  }

  /** {@code target}, with the result of each method passed through {@code filter}. */
  private static <T> T filter(Class<T> type, T target, UnaryOperator<Object> filter) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              try {
                return filter.apply(method.invoke(target, arguments));
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
