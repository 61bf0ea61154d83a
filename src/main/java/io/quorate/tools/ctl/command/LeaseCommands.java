package io.quorate.tools.ctl.command;

import io.quorate.base.GoNumbers;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.proto.etcd.LeaseRevokeResponse;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Format;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.GoJson;
import io.quorate.tools.ctl.text.UserInput;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code lease}. In JSON the fields of the header stand beside the others, and as protobuf there is
 * only the header: so the types of etcd's client are printed.
 */
final class LeaseCommands {
  private LeaseCommands() {}

  static Command command() {
    return Command.group(
        "lease <subcommand>",
        "Grants, renews, lists and revokes leases",
        List.of("grant", "keep-alive", "list", "revoke", "timetolive"),
        LeaseCommands::named);
  }

  private static Command named(String name) {
    return switch (name) {
      case "grant" -> Command.of("grant <ttl>", "Grants a lease", LeaseCommands::grant);
      case "keep-alive" ->
          Command.of(
              "keep-alive [options] <leaseID>",
              "Keeps a lease alive until it is interrupted",
              LeaseCommands::keepAlive,
              Flag.isSet("once", "renew the lease once"));
      case "list" -> Command.of("list", "Lists all leases", LeaseCommands::list);
      case "revoke" ->
          Command.of(
              "revoke <leaseID>", "Revokes a lease and deletes its keys", LeaseCommands::revoke);
      default ->
          Command.of(
              "timetolive <leaseID> [options]",
              "Prints the remaining TTL of a lease",
              LeaseCommands::timeToLive,
              Flag.isSet("keys", "also print the attached keys"));
    };
  }

  private static void grant(Session session, List<String> arguments) {
    check(arguments, "lease grant command needs TTL argument");
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttl(arguments)).build();
    LeaseGrantResponse response;
    try {
      response = session.connect().call(RpcMethods.LEASE_GRANT, request);
    } catch (CommandException e) {
      throw new CommandException(e.exit(), "failed to grant lease (" + e.text() + ")");
    }
    String id = GoNumbers.paddedHex(response.getID());
    session.print(
        report(
                response.getHeader(),
                json ->
                    json.name("ID")
                        .raw(Long.toString(response.getID()))
                        .name("TTL")
                        .raw(Long.toString(response.getTTL()))
                        .name("Error")
                        .string(response.getError()))
            .simple(to -> to.line("lease " + id + " granted with TTL(" + response.getTTL() + "s)"))
            .fields(to ->
                to.header(response.getHeader())
                    .lease("ID", response.getID())
                    .plain("TTL", response.getTTL())));
  }

  private static long ttl(List<String> arguments) {
    try {
      return GoNumbers.parse(arguments.get(0), 10);
    } catch (NumberFormatException e) {
      throw CommandException.badArguments("bad TTL (" + e.getMessage() + ")");
    }
  }

  private static void revoke(Session session, List<String> arguments) {
    check(arguments, "lease revoke command needs 1 argument");
    long id = id(arguments);
    LeaseRevokeResponse response;
    try {
      response =
          session
              .connect()
              .call(RpcMethods.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(id).build());
    } catch (CommandException e) {
      throw new CommandException(e.exit(), "failed to revoke lease (" + e.text() + ")");
    }
    session.print(
        Report.of(response)
            .simple(to -> to.line("lease " + GoNumbers.paddedHex(id) + " revoked"))
            .fields(to -> to.header(response.getHeader())));
  }

  private static void timeToLive(Session session, List<String> arguments) {
    check(arguments, "lease timetolive command needs lease ID as argument");
    boolean withKeys = session.flags().isSet("keys");
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder().setID(id(arguments)).setKeys(withKeys).build();
    LeaseTimeToLiveResponse response =
        withBadConnection(() -> session.connect().call(RpcMethods.LEASE_TIME_TO_LIVE, request));
    session.print(
        report(response.getHeader(), json -> printJson(response, json))
            .simple(to -> to.line(text(response, withKeys)))
            .fields(to -> {
              to.header(response.getHeader())
                  .lease("ID", response.getID())
                  .plain("TTL", response.getTTL())
                  .plain("GrantedTTL", response.getGrantedTTL());
              response.getKeysList().forEach(key -> to.quoted("Key", key));
            }));
  }

  private static void printJson(LeaseTimeToLiveResponse response, GoJson json) {
    json.name("id")
        .raw(Long.toString(response.getID()))
        .name("ttl")
        .raw(Long.toString(response.getTTL()))
        .name("granted-ttl")
        .raw(Long.toString(response.getGrantedTTL()))
        .name("keys");
    if (response.getKeysCount() == 0) {
      json.raw("null");
    } else {
      json.begin('[');
      response.getKeysList().forEach(json::bytes);
      json.end(']');
    }
  }

  private static String text(LeaseTimeToLiveResponse response, boolean withKeys) {
    String lease = "lease " + GoNumbers.paddedHex(response.getID());
    if (response.getGrantedTTL() == 0 && response.getTTL() == -1) {
      return lease + " already expired";
    }
    String left =
        " granted with TTL(%ds), remaining(%ds)"
            .formatted(response.getGrantedTTL(), response.getTTL());
    List<String> keys = response.getKeysList().stream().map(UserInput::of).toList();
    return lease + left + (withKeys ? ", attached keys([" + String.join(" ", keys) + "])" : "");
  }

  private static void list(Session session, List<String> arguments) {
    LeaseLeasesResponse response =
        withBadConnection(() ->
            session
                .connect()
                .call(RpcMethods.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance()));
    session.print(
        report(
                response.getHeader(),
                json -> {
                  json.name("leases").begin('[');
                  response
                      .getLeasesList()
                      .forEach(lease ->
                          json.begin('{').name("id").raw(Long.toString(lease.getID())).end('}'));
                  json.end(']');
                })
            .simple(to -> {
              to.line("found " + response.getLeasesCount() + " leases");
              response
                  .getLeasesList()
                  .forEach(lease -> to.line(GoNumbers.paddedHex(lease.getID())));
            })
            .fields(to -> {
              to.header(response.getHeader());
              response.getLeasesList().forEach(lease -> to.lease("ID", lease.getID()));
            }));
  }

  private static void keepAlive(Session session, List<String> arguments) {
    check(arguments, "lease keep-alive command needs lease ID as argument");
    long id = id(arguments);
    boolean once = session.flags().isSet("once");
    Connection connection = withBadConnection(session::connect);
    LeaseKeeper keeper =
        new LeaseKeeper(connection.channel(), id, once, response -> print(session, response));
    boolean isAlive =
        withBadConnection(() ->
            connection.await(
                keeper.start(), once ? session.connector().timeout() : Connection.FOREVER));
    if (once && !isAlive) {
      throw new CommandException(Exit.BAD_CONNECTION, "etcdserver: requested lease not found");
    }
    if (!once && session.format() == Format.SIMPLE) {
      session.out().line("lease " + GoNumbers.paddedHex(id) + " expired or revoked.");
    }
  }

  private static void print(Session session, LeaseKeepAliveResponse response) {
    String id = GoNumbers.paddedHex(response.getID());
    session.print(
        report(
                response.getHeader(),
                json ->
                    json.name("ID")
                        .raw(Long.toString(response.getID()))
                        .name("TTL")
                        .raw(Long.toString(response.getTTL())))
            .simple(
                to -> to.line("lease " + id + " keepalived with TTL(" + response.getTTL() + ")"))
            .fields(to ->
                to.header(response.getHeader())
                    .lease("ID", response.getID())
                    .plain("TTL", response.getTTL())));
  }

  private static Report report(ResponseHeader header, Consumer<GoJson> more) {
    return new Report()
        .protobuf(header)
        .json(isHex -> {
          GoJson json = new GoJson().begin('{').fields(header);
          more.accept(json);
          return json.end('}').toString();
        });
  }

  private interface Request<T> {
    T send();
  }

  private static <T> T withBadConnection(Request<T> request) {
    try {
      return request.send();
    } catch (CommandException e) {
      throw e.exit() == Exit.ERROR ? e.with(Exit.BAD_CONNECTION) : e;
    }
  }

  private static void check(List<String> arguments, String why) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments(why);
    }
  }

  private static long id(List<String> arguments) {
    try {
      return GoNumbers.parse(arguments.get(0), 16);
    } catch (NumberFormatException e) {
      throw CommandException.badArguments(
          "bad lease ID arg (" + e.getMessage() + "), expecting ID in Hex");
    }
  }
}
