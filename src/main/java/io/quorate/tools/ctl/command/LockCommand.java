package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Interruption;
import io.quorate.tools.ctl.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@code lock}: holds a lock until it is interrupted, or while a program runs. */
final class LockCommand {
  private LockCommand() {}

  static Command command() {
    return Command.of(
        "lock <lockname> [exec-command arg1 arg2 ...]",
        "Holds a lock until it is interrupted, or while a program runs",
        LockCommand::run,
        Flag.number("ttl", "session TTL in seconds, after which a dead holder loses the lock")
            .by("10"));
  }

  private static void run(Session session, List<String> arguments) {
    if (arguments.isEmpty()) {
      throw CommandException.badArguments(
          "lock takes a lock name argument and an optional command to execute");
    }
    Duration ttl = Duration.ofSeconds(Math.max(1, session.flags().number("ttl")));
    Connection connection = session.connect();
    CompletableFuture<Mutex.Held> acquisition =
        Mutex.of(connection.client(), arguments.get(0), ttl).acquire().toCompletableFuture();
    CompletableFuture<Integer> program = new CompletableFuture<>();
    List<String> command = arguments.subList(1, arguments.size());
    if (command.isEmpty()) {
      program.complete(Exit.SUCCESS);
    }
    int exit =
        Interruption.during(
            () -> {
              Mutex.Held held = connection.await(acquisition, Connection.FOREVER);
              return command.isEmpty()
                  ? hold(session, connection, held)
                  : execute(session, connection, held, command, program);
            },
            () -> release(session, connection, acquisition, program));
    if (exit != Exit.SUCCESS) {
      throw new CommandException(exit, "exit status " + exit);
    }
  }

  private static int hold(Session session, Connection connection, Mutex.Held held) {
    printKey(session, connection, ByteString.copyFrom(held.key().unsafeArray()));
    connection.await(held.lost(), Connection.FOREVER);
    throw new CommandException(Exit.ERROR, "session expired");
  }

  /** Releases the lock after an interruption, but lets a program end first. */
  private static int release(
      Session session,
      Connection connection,
      CompletableFuture<Mutex.Held> acquisition,
      CompletableFuture<Integer> program) {
    if (acquisition.cancel(true)) {
      session.err().line("Error: context canceled").flush();
      return Exit.ERROR;
    }
    int exit = program.join();
    connection.await(acquisition.join().release(), session.connector().timeout());
    return exit;
  }

  private static int execute(
      Session session,
      Connection connection,
      Mutex.Held held,
      List<String> command,
      CompletableFuture<Integer> program) {
    int exit = Exit.ERROR;
    try {
      exit =
          ChildProcess.run(
              command,
              Map.of(
                  "ETCD_LOCK_KEY",
                  held.key().utf8(),
                  "ETCD_LOCK_REV",
                  Long.toString(held.fence())));
    } finally {
      program.complete(exit);
      connection.await(held.release(), session.connector().timeout());
    }
    return exit;
  }

  /** Prints the key of a holder or leader. */
  static void printKey(Session session, Connection connection, ByteString key) {
    RangeResponse response =
        connection.call(RpcMethods.RANGE, RangeRequest.newBuilder().setKey(key).build());
    if (response.getKvsCount() == 0) {
      throw new CommandException(Exit.ERROR, "lock lost on init");
    }
    session.print(GetCommand.report(response, session.keyValueText()));
  }
}
