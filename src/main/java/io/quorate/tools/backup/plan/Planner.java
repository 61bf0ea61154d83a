package io.quorate.tools.backup.plan;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Catalog;
import io.quorate.tools.backup.Catalog.Timeline;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers requests from the catalog of a target: with exactly the state that was asked for, or with
 * the choices. It reads the heads of the files that a plan needs. One that is damaged becomes an
 * entry of the catalog, and the search begins again. For one thread.
 */
public final class Planner {
  /** A choice of the timeline, one of the point, and one of the users. */
  private static final int QUESTIONS_MAX = 3;

  private static final int CHOICES_MAX = 12;

  private final Heads heads;
  private final Instant now;
  private Catalog catalog;

  /** A planner that distrusts the times of revisions after {@code now}. */
  public Planner(Catalog catalog, Catalog.Contents contents, Instant now) {
    this.catalog = catalog;
    this.heads = new Heads(contents);
    this.now = now;
  }

  /** The catalog, with the damage that has been found. */
  public Catalog catalog() {
    return catalog;
  }

  /** What is wrong with the files whose users could not be compared, one line each. */
  public List<String> warnings() {
    return List.copyOf(heads.ignored);
  }

  /** Carries out a plan. */
  public interface Execution<T> {
    T run(Plan plan) throws IOException;
  }

  /**
   * Executes the plan of {@code request}. If that fails because of a damaged file, the request may
   * have another plan, or else choices.
   */
  public <T> T execute(Request request, Execution<T> execution) throws IOException {
    return avoidingDamage(() -> execution.run(plan(request)));
  }

  private interface Attempt<T> {
    T run() throws IOException;
  }

  /** Repeats {@code attempt} for as long as it fails at a file that is not known to be damaged. */
  private <T> T avoidingDamage(Attempt<T> attempt) throws IOException {
    while (true) {
      try {
        return attempt.run();
      } catch (IOException | RuntimeException e) {
        catalog =
            catalog.with(
                switch (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .toList()
                    .getLast()) {
                  case BackupException.Damaged found -> found;
                  default -> throw e;
                });
      }
    }
  }

  /**
   * The only plan that answers {@code request}.
   *
   * @throws Refusal if there is none, or several
   */
  public Plan plan(Request request) throws IOException {
    try {
      return decide(request);
    } catch (Refusal undecided) {
      Map<List<Object>, Plan> choices = new LinkedHashMap<>();
      for (Plan plan : choices(undecided, QUESTIONS_MAX)) {
        RestorePoint point = plan.point();
        choices.putIfAbsent(List.of(point.chain().base(), point.revision(), plan.users()), plan);
      }
      throw new Refusal(
          undecided.reason(), List.of(), choices.values().stream().limit(CHOICES_MAX).toList());
    }
  }

  private List<Plan> choices(Refusal undecided, int questions) throws IOException {
    List<Plan> plans = new ArrayList<>();
    for (Request alternative : questions == 0 ? List.<Request>of() : undecided.alternatives) {
      try {
        plans.add(decide(alternative));
      } catch (Refusal next) {
        plans.addAll(choices(next, questions - 1));
      }
    }
    return plans;
  }

  private Plan decide(Request request) throws IOException {
    return avoidingDamage(() -> {
      RestorePoint point = open(new PointSearch(catalog, heads, request, now).find());
      BackupPart users = new UsersChoice(catalog, heads, request, point).find();
      Optional<Boolean> isEnabled = heads.of(users).map(head -> head.auth().isEnabled());
      return new Plan(request, point, catalog.listing().timeline(point.later()), users, isEnabled);
    });
  }

  private RestorePoint open(RestorePoint point) throws IOException {
    heads.of(point.chain().base());
    heads.of(point.changes());
    return point;
  }

  /** The timelines that {@code request} admits; a named backup is the last part of the only one. */
  public List<Timeline> scope(Request request) throws Refusal {
    return new PointSearch(catalog, heads, request, now).scope;
  }

  /** All chains, as far as their files can be opened, by the times of their bases. */
  public List<Chain> restorable() throws IOException {
    for (BackupPart base : chains().map(Chain::base).toList()) {
      avoidingDamage(() -> {
        for (Chain chain : chains().filter(one -> one.base().equals(base)).toList()) {
          open(RestorePoint.of(chain, chain.last()));
        }
        return base;
      });
      heads.forget();
    }
    return chains().toList();
  }

  /** The same, as far as it is known without reading. */
  public Stream<Chain> chains() {
    return catalog.timelines().stream()
        .flatMap(timeline -> timeline.chains().stream())
        .sorted(Comparator.comparing(chain -> chain.base().time()));
  }
}
