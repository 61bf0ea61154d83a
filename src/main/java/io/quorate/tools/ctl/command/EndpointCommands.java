package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.EtcdError;
import io.quorate.base.GoDuration;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.log.ProgressBar;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.HashKVResponse;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.Table;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.RevisionFlags;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** {@code endpoint}: asks each endpoint by itself. */
final class EndpointCommands {
  static final Flag CLUSTER =
      Flag.isSet("cluster", "use all members of the cluster instead of --endpoints");

  private EndpointCommands() {}

  static Command command() {
    return Command.group(
        "endpoint <subcommand>",
        "Prints health, status and hash of each endpoint",
        List.of("hashkv", "health", "status"),
        EndpointCommands::named,
        CLUSTER);
  }

  private static Command named(String name) {
    return switch (name) {
      case "hashkv" ->
          Command.of(
              "hashkv",
              "Prints the hash of all keys with their history",
              EndpointCommands::hashKv,
              Flag.number("rev", "last revision to include; 0 for the latest one"),
              RevisionFlags.TIME);
      case "health" ->
          Command.of(
              "health",
              "Checks the health of endpoints with a linearizable read",
              EndpointCommands::health);
      default ->
          Command.of("status", "Prints version, size and Raft state", EndpointCommands::status);
    };
  }

  /** The endpoints of the flags, or with {@code --cluster} the client URLs of all members. */
  static List<String> endpoints(Session session) {
    if (!session.flags().isSet("cluster")) {
      return session.connector().endpoints().stream()
          .filter(endpoint -> !endpoint.isEmpty())
          .toList();
    }
    try (Connection connection = session.connect()) {
      return connection
          .call(
              RpcMethods.MEMBER_LIST, MemberListRequest.newBuilder().setLinearizable(true).build())
          .getMembersList()
          .stream()
          .flatMap(member -> member.getClientURLsList().stream())
          .toList();
    } catch (CommandException e) {
      throw new CommandException(
          e.exit(), "failed to fetch endpoints from etcd cluster member list: " + e.text());
    }
  }

  // Health.

  private record Health(String endpoint, String took, String error) {
    boolean isHealthy() {
      return error.isEmpty();
    }
  }

  private static void health(Session session, List<String> arguments) {
    List<String> endpoints = endpoints(session);
    // All at once, since one that is down takes as long as the time-out.
    List<CompletableFuture<Health>> checks = new ArrayList<>();
    for (String endpoint : endpoints) {
      checks.add(
          CompletableFuture.supplyAsync(
              () -> health(session, endpoint), check -> new Thread(check, endpoint).start()));
    }
    List<Health> all = checks.stream().map(CompletableFuture::join).toList();
    session.print(
        new Report()
            .json(isHex -> healthJson(all))
            .simple(to -> all.forEach(health -> printText(session, health)))
            .fields(to ->
                all.forEach(health ->
                    to.quoted("Endpoint", health.endpoint())
                        .plain("Health", health.isHealthy())
                        .plain("Took", health.took())
                        .plain("Error", health.error())
                        .end()))
            .table(
                new Table(
                    List.of("endpoint", "health", "took", "error"),
                    all.stream()
                        .map(health ->
                            List.of(
                                health.endpoint(),
                                Boolean.toString(health.isHealthy()),
                                health.took(),
                                health.error()))
                        .toList())));
    if (!all.stream().allMatch(Health::isHealthy)) {
      throw new CommandException(Exit.ERROR, "unhealthy cluster");
    }
  }

  /** A member is healthy if a quorum read succeeds and it has no alarm. */
  private static Health health(Session session, String endpoint) {
    long begin = System.nanoTime();
    String error = "";
    try (Connection connection =
        session.connector().connectTo(endpoint, session.connector().timeout())) {
      begin = System.nanoTime();
      RangeRequest read =
          RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();
      try {
        connection.call(RpcMethods.RANGE, read);
      } catch (CommandException e) {
        if (!e.text().equals(EtcdError.PERMISSION_DENIED.text())) {
          throw e;
        }
      }
      String took = GoDuration.format(System.nanoTime() - begin);
      return new Health(endpoint, took, alarms(connection));
    } catch (CommandException e) {
      error = e.text();
    }
    return new Health(endpoint, GoDuration.format(System.nanoTime() - begin), error);
  }

  private static String alarms(Connection connection) {
    AlarmResponse response;
    try {
      response =
          connection.call(
              RpcMethods.ALARM.with(Idempotency.IDEMPOTENT), AlarmRequest.getDefaultInstance());
    } catch (CommandException e) {
      return "Unable to fetch the alarm list";
    }
    return response.getAlarmsCount() == 0
        ? ""
        : response.getAlarmsList().stream()
            .map(alarm -> alarm.getAlarm().name() + " ")
            .collect(Collectors.joining("", "Active Alarm(s): ", ""));
  }

  private static void printText(Session session, Health health) {
    if (health.isHealthy()) {
      session
          .out()
          .line(
              health.endpoint()
                  + " is healthy: successfully committed proposal: took = "
                  + health.took());
    } else {
      session
          .err()
          .line(health.endpoint() + " is unhealthy: failed to commit proposal: " + health.error());
    }
  }

  private static String healthJson(List<Health> all) {
    GoJson json = new GoJson().begin('[');
    for (Health health : all) {
      json.begin('{').name("endpoint").string(health.endpoint());
      json.name("health").raw(Boolean.toString(health.isHealthy()));
      json.name("took").string(health.took());
      if (!health.error().isEmpty()) {
        json.name("error").string(health.error());
      }
      json.end('}');
    }
    return json.end(']').toString();
  }

  // Status and hash.

  /** The response of one endpoint. */
  private record EndpointResponse<T extends Message>(String endpoint, T response) {}

  private interface EndpointCall<T> {
    T ask(Connection connection);
  }

  /**
   * Asks all endpoints one after the other.
   *
   * @param failures receives the texts of failures
   */
  private static <T extends Message> List<EndpointResponse<T>> ask(
      Session session, String what, List<String> failures, EndpointCall<T> question) {
    List<EndpointResponse<T>> answers = new ArrayList<>();
    for (String endpoint : endpoints(session)) {
      try (Connection connection =
          session.connector().connectTo(endpoint, session.connector().timeout())) {
        answers.add(new EndpointResponse<>(endpoint, question.ask(connection)));
      } catch (CommandException e) {
        failures.add(e.text());
        session
            .err()
            .line("Failed to get the " + what + " of endpoint " + endpoint + " (" + e.text() + ")");
      }
    }
    session.err().flush();
    return answers;
  }

  private static <T extends Message> String json(String name, List<EndpointResponse<T>> answers) {
    if (answers.isEmpty()) {
      return "null";
    }
    GoJson json = new GoJson().begin('[');
    for (EndpointResponse<T> answer : answers) {
      json.begin('{').name("Endpoint").string(answer.endpoint());
      json.name(name).message(answer.response()).end('}');
    }
    return json.end(']').toString();
  }

  private static void status(Session session, List<String> arguments) {
    List<String> failures = new ArrayList<>();
    List<EndpointResponse<StatusResponse>> answers =
        ask(
            session,
            "status",
            failures,
            connection -> connection.call(RpcMethods.STATUS, StatusRequest.getDefaultInstance()));
    session.print(
        new Report()
            .json(isHex -> json("Status", answers))
            .fields(to ->
                answers.forEach(
                    answer -> StatusText.print(answer.endpoint(), answer.response(), to)))
            .table(
                new Table(
                    StatusText.HEADERS,
                    answers.stream()
                        .map(answer -> StatusText.row(answer.endpoint(), answer.response()))
                        .toList())));
    if (!failures.isEmpty()) {
      throw new CommandException(Exit.ERROR, "");
    }
  }

  private static void hashKv(Session session, List<String> arguments) {
    List<String> failures = new ArrayList<>();
    Flags flags = session.flags();
    long revision =
        RevisionFlags.hasTime(flags)
            ? RevisionFlags.last(flags, session.connect())
            : flags.number("rev");
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    List<EndpointResponse<HashKVResponse>> answers =
        ask(
            session,
            "hash",
            failures,
            connection ->
                ProgressBar.during(
                    session.err().writer(),
                    "hashing",
                    () -> connection.call(RpcMethods.HASH_KV, request)));
    session.print(
        new Report()
            .json(isHex -> json("HashKV", answers))
            .fields(to -> answers.forEach(answer -> print(answer, to)))
            .table(
                new Table(
                    List.of("endpoint", "hash", "hash_revision"),
                    answers.stream()
                        .map(answer ->
                            List.of(
                                answer.endpoint(),
                                Integer.toUnsignedString(answer.response().getHash()),
                                Long.toString(answer.response().getHashRevision())))
                        .toList())));
    if (!failures.isEmpty()) {
      throw new CommandException(Exit.ERROR, failures.get(failures.size() - 1));
    }
  }

  private static void print(EndpointResponse<HashKVResponse> answer, Fields to) {
    to.header(answer.response().getHeader())
        .quoted("Endpoint", answer.endpoint())
        .plain("Hash", Integer.toUnsignedString(answer.response().getHash()))
        .plain("HashRevision", answer.response().getHashRevision())
        .end();
  }
}
