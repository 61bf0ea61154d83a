package io.quorate.tools.ctl.command;

import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.TopText;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Interruption;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** {@code top}: who loads the members. Each counts only its own calls, so each is asked. */
final class TopCommand {
  /** The period that a member always covers once it has counted long enough. */
  private static final Duration WINDOW_MAX = Duration.ofSeconds(50);

  /** The most rows that a member reports. */
  private static final int ROWS_MAX = 100;

  private TopCommand() {}

  static Command command() {
    return Command.of(
        "top [options]",
        "Prints the load by prefix, user, host and method, and the latest slow calls",
        TopCommand::run,
        EndpointCommands.CLUSTER,
        Flag.number("limit", "maximum number of rows in each table").by("10"),
        Flag.duration("window", "3s", "wait until each member has counted for this long"));
  }

  private static void run(Session session, List<String> arguments) {
    long limit = session.flags().number("limit");
    Duration window = session.flags().duration("window");
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("top command does not accept arguments");
    }
    if (limit < 1 || limit > ROWS_MAX) {
      throw CommandException.badArguments("--limit must be between 1 and " + ROWS_MAX);
    }
    if (window.isNegative() || window.compareTo(WINDOW_MAX) > 0) {
      throw CommandException.badArguments("--window must be between 0s and 50s");
    }
    boolean isJson = session.format().isJsonInsteadOfColumns();
    // A row of the sum may be far down in the table of one member.
    TopRequest request = TopRequest.newBuilder().setLimit(isJson ? limit : ROWS_MAX).build();
    Map<String, CompletableFuture<TopResponse>> asked = new LinkedHashMap<>();
    for (String endpoint : EndpointCommands.endpoints(session)) {
      asked.put(
          endpoint,
          CompletableFuture.supplyAsync(
              () -> measure(session, endpoint, request, window),
              task -> new Thread(task, endpoint).start()));
    }
    if (asked.isEmpty()) {
      throw CommandException.badArguments("top command needs an endpoint");
    }
    Map<String, TopResponse> members = new LinkedHashMap<>();
    boolean isComplete = collect(asked, members, session);
    if (isJson) {
      session.out().line(json(members));
    } else if (!members.isEmpty()) {
      new TopText(members, (int) limit, session.cells(), session.out()).print();
    }
    if (!isComplete) {
      throw new CommandException(Exit.ERROR, "");
    }
  }

  /** A member begins to count when it is asked, so the first response may cover no time. */
  private static TopResponse measure(
      Session session, String endpoint, TopRequest request, Duration window) {
    try (Connection connection =
        session.connector().connectTo(endpoint, session.connector().timeout())) {
      TopResponse first = connection.inspect(on -> on.top(request));
      if (first.getWindowMillis() >= window.toMillis()) {
        return first;
      }
      Interruption.sleep(window.minusMillis(first.getWindowMillis()));
      return connection.inspect(on -> on.top(request));
    }
  }

  /** Takes one response of each member, which may have several URLs; false if any has failed. */
  private static boolean collect(
      Map<String, CompletableFuture<TopResponse>> asked,
      Map<String, TopResponse> members,
      Session session) {
    boolean isComplete = true;
    Set<Long> ids = new HashSet<>();
    for (Map.Entry<String, CompletableFuture<TopResponse>> each : asked.entrySet()) {
      try {
        TopResponse response = each.getValue().join();
        if (ids.add(response.getHeader().getMemberId())) {
          members.put(each.getKey(), response);
        }
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof CommandException failure)) {
          throw e;
        }
        isComplete = false;
        synchronized (session.err()) {
          session
              .err()
              .line(
                  "Failed to get the load of endpoint "
                      + each.getKey()
                      + " ("
                      + failure.text()
                      + ")");
        }
      }
    }
    return isComplete;
  }

  private static String json(Map<String, TopResponse> members) {
    GoJson json = new GoJson().begin('[');
    members.forEach(
        (endpoint, top) -> json.begin('{').name("endpoint").string(endpoint).fields(top).end('}'));
    return json.end(']').toString();
  }
}
