package io.quorate.tools.ctl.command;

import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import java.util.List;
import java.util.function.Consumer;

/**
 * {@code txn}: reads comparisons, the requests if all are true, and the requests if one is not. An
 * empty line ends each part.
 */
final class TxnCommand {
  private static final Command OPERATIONS =
      Command.group(CommandLine.PROGRAM, "", List.of("del", "get", "put"), TxnCommand::operation);

  private TxnCommand() {}

  static Command command() {
    return Command.of(
        "txn [options]",
        "Reads a transaction from standard input, and executes it",
        TxnCommand::run,
        Flag.isSet("interactive", "prompt for each part of the transaction").orLetter("i"));
  }

  private static void run(Session session, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("txn command does not accept argument");
    }
    Connection connection = session.connect();
    TxnRequest.Builder request = TxnRequest.newBuilder();
    read(session, "compares:", line -> request.addCompare(Comparison.parse(line)));
    read(
        session,
        "success requests (get, put, del):",
        line -> request.addSuccess(requestOp(line, connection)));
    read(
        session,
        "failure requests (get, put, del):",
        line -> request.addFailure(requestOp(line, connection)));
    TxnResponse response = connection.call(RpcMethods.TXN, request.build());
    session.print(
        Report.of(response)
            .json((isHex, to) -> TxnJson.write(response, to))
            .simple(to -> session.keyValueText().print(response, to))
            .fields(to -> printFields(response, to)));
  }

  private static void read(Session session, String title, Consumer<String> part) {
    if (session.flags().isSet("interactive")) {
      session.out().line(title).flush();
    }
    while (true) {
      String line = session.stdin().line();
      if (line == null) {
        throw new CommandException(Exit.INVALID_INPUT, "EOF");
      }
      if (line.isBlank()) {
        return;
      }
      part.accept(line.strip());
    }
  }

  private static RequestOp requestOp(String line, Connection connection) {
    List<String> words = ArgumentSplitter.of(line);
    if (words.size() < 2) {
      throw new CommandException(Exit.INVALID_INPUT, "invalid txn compare request: " + line);
    }
    CommandLine found = CommandLine.find(OPERATIONS, words);
    List<String> arguments;
    try {
      arguments = found.parse();
    } catch (CommandException e) {
      throw invalid(line);
    }
    if (arguments == null || found.command().action() == null) {
      throw invalid(line);
    }
    RequestOp.Builder op = RequestOp.newBuilder();
    return switch (found.command().name()) {
      case "del" ->
          op.setRequestDeleteRange(DeleteCommand.request(found.flags(), arguments)).build();
      case "get" ->
          op.setRequestRange(
                  GetCommand.atTime(
                      GetCommand.request(found.flags(), arguments), found.flags(), connection))
              .build();
      // The rest of the input belongs to the transaction, so it cannot be the value.
      default ->
          op.setRequestPut(PutCommand.request(found.flags(), arguments, () -> new byte[0])).build();
    };
  }

  private static CommandException invalid(String line) {
    return new CommandException(Exit.INVALID_INPUT, "invalid txn request: " + line);
  }

  private static Command operation(String name) {
    return switch (name) {
      case "del" -> DeleteCommand.command();
      case "get" -> GetCommand.command();
      default -> PutCommand.command();
    };
  }

  private static void printFields(TxnResponse response, Fields to) {
    to.header(response.getHeader()).plain("Succeeded", response.getSucceeded());
    for (ResponseOp op : response.getResponsesList()) {
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE -> GetCommand.printFields(op.getResponseRange(), to);
        case RESPONSE_PUT -> PutCommand.printFields(op.getResponsePut(), to);
        case RESPONSE_DELETE_RANGE -> DeleteCommand.printFields(op.getResponseDeleteRange(), to);
        case RESPONSE_TXN -> printFields(op.getResponseTxn(), to);
        case RESPONSE_NOT_SET -> to.quoted("Unknown", "");
      }
    }
  }
}
