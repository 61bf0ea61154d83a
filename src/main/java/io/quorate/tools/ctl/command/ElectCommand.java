package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Election.Leader;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Interruption;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** {@code elect}: leads until it is interrupted, or prints each leader. */
final class ElectCommand {
  /** How long a dead leader keeps its place, as in etcd. */
  private static final Duration TTL = Duration.ofSeconds(60);

  private ElectCommand() {}

  static Command command() {
    return Command.of(
        "elect <election-name> [proposal]",
        "Takes part in an election until it is interrupted, or prints each leader",
        ElectCommand::run,
        Flag.isSet("listen", "print each leader").orLetter("l"));
  }

  private static void run(Session session, List<String> arguments) {
    boolean isObserver = session.flags().isSet("listen");
    if (arguments.isEmpty() || arguments.size() > 2) {
      throw CommandException.badArguments(
          "elect takes one election name argument and an optional proposal argument");
    }
    if (arguments.size() == 1 && !isObserver) {
      throw CommandException.badArguments("no proposal argument but -l not set");
    }
    if (arguments.size() == 2 && isObserver) {
      throw CommandException.badArguments("proposal given but -l is set");
    }
    Connection connection = session.connect();
    Election election =
        Election.of(connection.client(), UserInput.text("the name", arguments.get(0)), TTL);
    if (isObserver) {
      observe(session, connection, election);
    } else {
      campaign(session, connection, election, arguments.get(1));
    }
  }

  private static void campaign(
      Session session, Connection connection, Election election, String proposal) {
    CompletableFuture<Leadership> campaign =
        election.campaign(UserInput.key(proposal)).toCompletableFuture();
    var _ =
        Interruption.during(
            () -> {
              Leadership leadership = connection.await(campaign, Connection.FOREVER);
              ByteString key = ByteString.copyFrom(leadership.key().unsafeArray());
              LockCommand.printKey(session, connection, key);
              return connection.await(leadership.lost(), Connection.FOREVER);
            },
            () -> resign(session, connection, campaign));
    throw new CommandException(Exit.ERROR, "elect: session expired");
  }

  private static int resign(
      Session session, Connection connection, CompletableFuture<Leadership> campaign) {
    if (campaign.cancel(true)) {
      session.err().line("Error: context canceled").flush();
      return Exit.ERROR;
    }
    connection.await(campaign.join().resign(), session.connector().timeout());
    return Exit.SUCCESS;
  }

  private static void observe(Session session, Connection connection, Election election) {
    var _ =
        Interruption.during(
            () -> {
              Connection.forEach(
                  election.observe(),
                  leader -> {
                    if (!leader.isVacant()) {
                      print(session, connection, leader);
                    }
                  });
              return election;
            },
            () -> Exit.SUCCESS);
    throw new CommandException(Exit.ERROR, "elect: observer lost");
  }

  /** Prints the key as the leader wrote it, even if it has changed since. */
  private static void print(Session session, Connection connection, Leader leader) {
    RangeRequest request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(leader.key().unsafeArray()))
            .setRevision(leader.revision())
            .build();
    session.print(
        GetCommand.report(connection.call(RpcMethods.RANGE, request), session.keyValueText()));
  }
}
