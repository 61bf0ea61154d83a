package io.quorate.tools.ctl.command;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import io.quorate.base.Url;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberAddRequest;
import io.quorate.proto.etcd.MemberAddResponse;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.MemberPromoteRequest;
import io.quorate.proto.etcd.MemberPromoteResponse;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.proto.etcd.MemberRemoveResponse;
import io.quorate.proto.etcd.MemberUpdateRequest;
import io.quorate.proto.etcd.MemberUpdateResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.Table;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@code member}. */
final class MemberCommands {
  private static final Flag PEER_URLS =
      Flag.text("peer-urls", "comma-separated peer URLs of the member");

  private MemberCommands() {}

  static Command command() {
    return Command.group(
        "member <subcommand>",
        "Adds, changes, lists and removes members",
        List.of("add", "list", "promote", "remove", "update"),
        MemberCommands::named);
  }

  private static Command named(String name) {
    return switch (name) {
      case "add" ->
          Command.of(
              "add <memberName> [options]",
              "Adds a member, and prints the variables to start it with",
              MemberCommands::add,
              Flag.isSet("learner", "add it as a learner, which does not vote"),
              PEER_URLS);
      case "list" ->
          Command.of(
              "list",
              "Lists all members: id, status, name, peer URLs, client URLs, whether it is a"
                  + " learner",
              MemberCommands::list,
              Flag.text("consistency", "l for linearizable, s for serializable").by("l"));
      case "promote" ->
          Command.of(
              "promote <memberID>",
              "Promotes a learner to a voting member",
              MemberCommands::promote);
      case "remove" -> Command.of("remove <memberID>", "Removes a member", MemberCommands::remove);
      default ->
          Command.of(
              "update <memberID> [options]",
              "Changes the peer URLs of a member",
              MemberCommands::update,
              PEER_URLS);
    };
  }

  private static void add(Session session, List<String> arguments) {
    if (arguments.isEmpty()) {
      throw CommandException.badArguments("member name not provided");
    }
    if (arguments.size() > 1) {
      StringBuilder why = new StringBuilder("too many arguments");
      for (String argument : arguments) {
        if (argument.toLowerCase(Locale.ROOT).startsWith("http")) {
          why.append(", did you mean --peer-urls=").append(argument);
        }
      }
      throw CommandException.badArguments(why.toString());
    }
    String name = arguments.get(0);
    MemberAddRequest request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(peerUrls(session))
            .setIsLearner(session.flags().isSet("learner"))
            .build();
    MemberAddResponse response = change(session, RpcMethods.MEMBER_ADD, request);
    Member added = response.getMember();
    String how = added.getIsLearner() ? " added as learner to" : " added to";
    session.print(
        Report.of(response)
            .json(isHex ->
                MemberJson.of(
                    response, response.getHeader(), added, response.getMembersList(), isHex))
            .simple(to -> {
              to.line(text(added.getID(), how, response.getHeader()));
              printVariables(name, session.flags().text("peer-urls"), response, to);
            }));
  }

  /** A healthy cluster refuses a change, too, for some seconds after a member has connected. */
  private static <Q extends MessageLite, A extends MessageLite> A change(
      Session session, RpcMethod<Q, A> method, Q request) {
    try {
      return session.connect().call(method, request);
    } catch (CommandException e) {
      if (e.text().endsWith(EtcdError.UNHEALTHY.text())) {
        session
            .err()
            .line("Too few members have been connected for five seconds. Wait, and try again, or")
            .line("find those that are down with \"quorate ctl endpoint health --cluster\".");
      }
      throw e;
    }
  }

  private static void printVariables(
      String name, String peerUrls, MemberAddResponse response, Output to) {
    List<String> cluster = new ArrayList<>();
    for (Member member : response.getMembersList()) {
      boolean isNew = member.getID() == response.getMember().getID();
      member
          .getPeerURLsList()
          .forEach(url -> cluster.add((isNew ? name : member.getName()) + "=" + url));
    }
    to.line("");
    to.line("ETCD_NAME=" + GoText.quote(name));
    to.line("ETCD_INITIAL_CLUSTER=" + GoText.quote(String.join(",", cluster)));
    to.line("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoText.quote(peerUrls));
    to.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
  }

  private static List<String> peerUrls(Session session) {
    String urls = session.flags().text("peer-urls");
    if (urls.isEmpty()) {
      throw CommandException.badArguments("member peer urls not provided");
    }
    List<String> all = List.of(urls.split(",", -1));
    all.forEach(MemberCommands::check);
    return all;
  }

  /** Refuses a URL that members could not use, in the words of etcd's client. */
  private static void check(String url) {
    try {
      Url.parseOfMember(url);
    } catch (Url.Malformed e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()));
    }
  }

  private static void list(Session session, List<String> arguments) {
    boolean isSerializable = GetCommand.isSerializable(session.flags());
    MemberListResponse response =
        session
            .connect()
            .call(
                isSerializable
                    ? RpcMethods.MEMBER_LIST.with(Idempotency.SERIALIZABLE)
                    : RpcMethods.MEMBER_LIST,
                MemberListRequest.newBuilder().setLinearizable(!isSerializable).build());
    List<Member> members = response.getMembersList();
    session.print(
        Report.of(response)
            .json(isHex -> MemberJson.of(response, response.getHeader(), null, members, isHex))
            .fields(to -> {
              to.header(response.getHeader());
              members.forEach(member -> printFields(member, to));
            })
            .table(
                new Table(
                    List.of("ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"),
                    members.stream().map(MemberCommands::row).toList())));
  }

  private static List<String> row(Member member) {
    return List.of(
        Long.toHexString(member.getID()),
        member.getName().isEmpty() ? "unstarted" : "started",
        member.getName(),
        String.join(",", member.getPeerURLsList()),
        String.join(",", member.getClientURLsList()),
        Boolean.toString(member.getIsLearner()));
  }

  private static void printFields(Member member, Fields to) {
    to.id("ID", member.getID()).quoted("Name", member.getName());
    member.getPeerURLsList().forEach(url -> to.quoted("PeerURL", url));
    member.getClientURLsList().forEach(url -> to.quoted("ClientURL", url));
    to.plain("IsLearner", member.getIsLearner()).end();
  }

  private static void promote(Session session, List<String> arguments) {
    long id = id(arguments);
    MemberPromoteResponse response =
        session
            .connect()
            .call(RpcMethods.MEMBER_PROMOTE, MemberPromoteRequest.newBuilder().setID(id).build());
    print(session, response, response.getHeader(), response.getMembersList(), id, "promoted in");
  }

  private static void remove(Session session, List<String> arguments) {
    long id = id(arguments);
    MemberRemoveResponse response =
        change(
            session, RpcMethods.MEMBER_REMOVE, MemberRemoveRequest.newBuilder().setID(id).build());
    print(session, response, response.getHeader(), response.getMembersList(), id, "removed from");
  }

  private static void update(Session session, List<String> arguments) {
    long id = id(arguments);
    MemberUpdateRequest request =
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(peerUrls(session)).build();
    MemberUpdateResponse response = session.connect().call(RpcMethods.MEMBER_UPDATE, request);
    print(session, response, response.getHeader(), response.getMembersList(), id, "updated in");
  }

  private static void print(
      Session session,
      Message response,
      ResponseHeader header,
      List<Member> members,
      long id,
      String how) {
    session.print(
        Report.of(response)
            .json(isHex -> MemberJson.of(response, header, null, members, isHex))
            .simple(to -> to.line(text(id, " " + how, header))));
  }

  private static String text(long id, String how, ResponseHeader header) {
    return "Member " + padded(id) + how + " cluster " + padded(header.getClusterId());
  }

  private static String padded(long id) {
    return "%16s".formatted(Long.toHexString(id));
  }

  private static long id(List<String> arguments) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments("member ID is not provided");
    }
    try {
      return GoNumbers.parseUnsigned(arguments.get(0), 16);
    } catch (NumberFormatException e) {
      throw CommandException.badArguments(
          "bad member ID arg (" + e.getMessage() + "), expecting ID in Hex");
    }
  }
}
