package io.quorate.tools.backup.plan;

import io.quorate.tools.backup.BackupException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** A request has no answer, or several. The message says why, in one line. */
public final class Refusal extends BackupException {
  private static final long serialVersionUID = 1;

  /** Requests that may be meant; the {@link Planner} finds out which of them have a plan. */
  final transient List<Request> alternatives;

  private final transient List<Plan> choices;
  private final String reason;

  Refusal(String reason, List<Request> alternatives) {
    this(reason, alternatives, List.of());
  }

  Refusal(String reason, List<Request> alternatives, List<Plan> choices) {
    super(reason + (choices.isEmpty() ? "" : "; choose one of the commands above"));
    this.reason = reason;
    this.alternatives = alternatives;
    this.choices = choices;
  }

  /** The message without its reference to the choices. */
  public String reason() {
    return reason;
  }

  /** The plans that may be meant, each with a request that gets it. */
  public List<Plan> choices() {
    return choices;
  }

  /** Lines for a shell: each choice as a comment, and as the {@code command} with its flags. */
  public List<String> commands(Function<List<String>, String> command) {
    return choices.stream()
        .flatMap(plan -> Stream.of("# " + plan.summary(), command.apply(plan.request().flags())))
        .toList();
  }
}
