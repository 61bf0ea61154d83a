package io.quorate.tools.ctl.undo;

import static io.quorate.client.wire.RpcMethod.Idempotency.ANY_ENDPOINT;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.own.EraseRequest;
import io.quorate.proto.own.PurgeRequest;
import io.quorate.proto.own.PurgeResponse;
import io.quorate.proto.own.RevisionAtRequest;
import io.quorate.proto.own.RevisionAtResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import io.quorate.tools.inspect.Inspector;
import io.quorate.tools.revert.ClusterTimeline;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code undo purge}: deletes the undo history of each member, or erases some keys from it. */
final class PurgeCommand {
  private PurgeCommand() {}

  static Command command() {
    return Command.of(
            "purge [options] [key]",
            "Deletes the compacted revisions that the members keep, or only the values of a key",
            PurgeCommand::purge,
            Flag.isSet("prefix", "erase the values of all keys with this prefix"))
        .withKeys();
  }

  private static void purge(Session session, List<String> arguments) {
    boolean isPrefix = session.flags().isSet("prefix");
    if (arguments.size() > 1 || (isPrefix && arguments.isEmpty()) || arguments.contains("")) {
      throw CommandException.badArguments(
          "undo purge takes one key, one key and --prefix, or nothing");
    }
    Connection connection = session.connect();
    MemberListResponse members = connection.members();
    Map<Long, String> left = new LinkedHashMap<>();
    members
        .getMembersList()
        .forEach(member -> left.put(member.getID(), Long.toHexString(member.getID())));
    Set<String> failures = new LinkedHashSet<>();
    for (GrpcChannel channel : connection.openEach(members)) {
      try {
        RevisionAtRequest probe = RevisionAtRequest.getDefaultInstance();
        RevisionAtResponse before = connection.call(RpcMethods.REVISION_AT, probe);
        RevisionAtResponse answer =
            connection.await(
                channel.call(RpcMethods.REVISION_AT.with(ANY_ENDPOINT), probe, it -> it),
                session.connector().timeout());
        RevisionAtResponse after = connection.call(RpcMethods.REVISION_AT, probe);
        if (!Inspector.isOfSameCluster(before, answer, after)) {
          failures.add(": a client URL leads to another cluster");
        } else if (left.containsKey(answer.getHeader().getMemberId())) {
          PurgeResponse done =
              connection.await(
                  arguments.isEmpty()
                      ? channel.call(
                          RpcMethods.PURGE.with(ANY_ENDPOINT),
                          PurgeRequest.getDefaultInstance(),
                          it -> it)
                      : channel.call(
                          RpcMethods.ERASE.with(ANY_ENDPOINT),
                          erasure(arguments.getFirst(), isPrefix),
                          it -> it),
                  Connection.FOREVER);
          left.remove(done.getHeader().getMemberId());
          session
              .out()
              .line(
                  "Purged %s on member %x"
                      .formatted(Cells.size(done.getBytes()), done.getHeader().getMemberId()));
        }
      } catch (CommandException e) {
        failures.add(": " + e.getMessage());
      }
      if (left.isEmpty()) {
        if (!arguments.isEmpty() && !isPrefix) {
          requireKey(connection, UserInput.key(arguments.getFirst()));
        }
        session.err().line("Revisions since the last compaction remain in the store.");
        session.err().line("Its free pages and the Raft log hold old values until \"defrag\".");
        return;
      }
    }
    throw new CommandException(
        Exit.ERROR,
        "not purged on " + String.join(", ", left.values()) + String.join("", failures));
  }

  /** Fails for a misspelled key, or a prefix, since the secret that was meant remains. */
  private static void requireKey(Connection connection, Bytes key) {
    var cluster = new ClusterTimeline(connection.client(), connection::withUndo);
    if (connection.inspect(_ -> cluster.changes(key, 0).findAny()).isEmpty()) {
      throw new CommandException(
          Exit.ERROR, "the history has no such key; check its name, or add --prefix");
    }
  }

  private static EraseRequest erasure(String typed, boolean isPrefix) {
    Bytes key = UserInput.key(typed);
    Interval keys = isPrefix ? Interval.prefix(key) : Interval.of(key);
    return EraseRequest.newBuilder()
        .setKey(ByteString.copyFrom(keys.key().unsafeArray()))
        .setRangeEnd(ByteString.copyFrom(keys.end().unsafeArray()))
        .build();
  }
}
