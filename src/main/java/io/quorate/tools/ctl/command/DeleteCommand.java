package io.quorate.tools.ctl.command;

import io.quorate.base.GoText;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Interruption;
import io.quorate.tools.ctl.session.Session;
import java.time.Duration;
import java.util.List;

/** {@code del}. */
final class DeleteCommand {
  /** How long somebody can interrupt the deletion of a range without {@code --range}. */
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private DeleteCommand() {}

  static Command command() {
    return Command.of(
        "del [options] <key> [range_end]",
        "Deletes a key, or a range of keys",
        DeleteCommand::run,
        Flag.isSet("from-key", "delete this key and all after it"),
        Flag.isSet("prefix", "delete all keys with this prefix"),
        Flag.isSet("prev-kv", "print the deleted keys"),
        Flag.isSet("range", "delete a range without the safety delay"));
  }

  private static void run(Session session, List<String> arguments) {
    DeleteRangeRequest request = request(session.flags(), arguments);
    if (arguments.size() > 1 && !session.flags().isSet("range")) {
      session
          .err()
          .line(
              "Warning: Keys between "
                  + GoText.quote(arguments.get(0))
                  + " and "
                  + GoText.quote(arguments.get(1))
                  + " will be deleted. Please interrupt the command within next 2 seconds to"
                  + " cancel. You can provide `--range` flag to avoid the delay.")
          .flush();
      Interruption.sleep(PAUSE);
    }
    DeleteRangeResponse response = session.connect().call(RpcMethods.DELETE, request);
    session.print(
        Report.of(response)
            .simple(to -> session.keyValueText().print(response, to))
            .fields(to -> printFields(response, to)));
  }

  static void printFields(DeleteRangeResponse response, Fields to) {
    to.header(response.getHeader()).plain("Deleted", response.getDeleted());
    response.getPrevKvsList().forEach(kv -> to.keyValue("Prev", kv));
  }

  /** Reads the request from flags and arguments, also for a transaction. */
  static DeleteRangeRequest request(Flags flags, List<String> arguments) {
    if (arguments.isEmpty() || arguments.size() > 2) {
      throw CommandException.badArguments(
          "del command needs one argument as key and an optional argument as range_end");
    }
    KeyRange range = KeyRange.of(flags, arguments);
    return DeleteRangeRequest.newBuilder()
        .setKey(range.key())
        .setRangeEnd(range.end())
        .setPrevKv(flags.isSet("prev-kv"))
        .build();
  }
}
