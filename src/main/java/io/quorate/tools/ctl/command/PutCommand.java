package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.base.GoNumbers;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import java.util.List;
import java.util.function.Supplier;

/** {@code put}. */
final class PutCommand {
  private static final String MISSING =
      "put command needs 1 argument and input from stdin or 2 arguments";

  private PutCommand() {}

  static Command command() {
    return Command.of(
        "put [options] <key> <value> (<value> can also be given from stdin)",
        "Writes a key; put -- before a value that begins with a dash",
        PutCommand::run,
        Flag.isSet("ignore-lease", "keep the lease of the key"),
        Flag.isSet("ignore-value", "keep the value of the key"),
        Flag.text("lease", "ID of the lease to attach, in hexadecimal").by("0"),
        Flag.isSet("prev-kv", "print the previous key-value pair"));
  }

  private static void run(Session session, List<String> arguments) {
    PutRequest request = request(session.flags(), arguments, session.stdin()::all);
    PutResponse response = session.connect().call(RpcMethods.PUT, request);
    session.print(
        Report.of(response)
            .simple(to -> session.keyValueText().print(response, to))
            .fields(to -> printFields(response, to)));
  }

  static void printFields(PutResponse response, Fields to) {
    to.header(response.getHeader());
    if (response.hasPrevKv()) {
      to.keyValue("Prev", response.getPrevKv());
    }
  }

  /**
   * Reads the request from flags and arguments, also for a transaction.
   *
   * @param input the value if it is not an argument
   */
  static PutRequest request(Flags flags, List<String> arguments, Supplier<byte[]> input) {
    if (arguments.isEmpty()) {
      throw CommandException.badArguments(MISSING);
    }
    boolean keepsValue = flags.isSet("ignore-value");
    if (keepsValue && arguments.size() > 1) {
      throw CommandException.badArguments(
          "put command needs only 1 argument when 'ignore-value' is set");
    }
    ByteString value = ByteString.EMPTY;
    if (arguments.size() > 1) {
      value = UserInput.bytes(arguments.get(1));
    } else if (!keepsValue) {
      value = ByteString.copyFrom(input.get());
      if (value.isEmpty()) {
        throw CommandException.badArguments(MISSING);
      }
    }
    return PutRequest.newBuilder()
        .setKey(UserInput.bytes(arguments.get(0)))
        .setValue(value)
        .setLease(lease(flags.text("lease")))
        .setPrevKv(flags.isSet("prev-kv"))
        .setIgnoreValue(keepsValue)
        .setIgnoreLease(flags.isSet("ignore-lease"))
        .build();
  }

  private static long lease(String id) {
    try {
      return GoNumbers.parse(id, 16);
    } catch (NumberFormatException e) {
      throw CommandException.badArguments(
          "bad lease ID (" + e.getMessage() + "), expecting ID in Hex");
    }
  }
}
