package io.quorate.tools.utl.snapshot;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Maintenance;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.SnapshotSave;
import io.quorate.tools.utl.flags.MemberFlags;
import io.quorate.tools.utl.flags.RowCheck;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate utl snapshot save}. */
@Command(
    name = "save",
    description = {
      "Saves a snapshot of one member, with all writes that it has applied.",
      "The member needs no leader, except for a login with a password.",
      "Environment variables such as ETCDCTL_ENDPOINTS can replace the flags.",
      ""
    })
final class SaveCommand implements Callable<Integer> {
  /**
   * The time-out of the first request, which tests whether the member is reachable. A lone survivor
   * that has just started answers after its own request time-out of 7 s.
   */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

  private static final String LOGIN_NEEDS_MAJORITY =
      "; a login with a password needs a quorum: without one, use --cert of a user with"
          + " the role root, restore a copy of the member's data.mdb, or start it with"
          + " --force-new-cluster";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(arity = "0..*", paramLabel = "FILE", description = "the file to create")
  private List<String> files = new ArrayList<>();

  @Mixin private MemberFlags member = new MemberFlags();
  @Mixin private RowCheck rows = new RowCheck();

  @Override
  public Integer call() {
    if (files.size() != 1) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "snapshot save expects one argument <filename>");
    }
    List<String> members = member.endpoints();
    if (members.size() != 1) {
      throw new CommandException(
          Exit.INTERRUPTED,
          "snapshot must be requested to one selected node, not multiple ["
              + String.join(" ", members)
              + "]");
    }
    Path file = Path.of(files.get(0));
    Duration limit = member.timeout();
    PrintWriter err = spec.commandLine().getErr();
    ProgressBar bar = ProgressBar.of(err, "saving");
    try (Client statusClient = member.open(STATUS_TIMEOUT);
        // The member measures its store before it sends the first chunk, which can take long.
        Client client = member.open(limit)) {
      long total = storeBytes(statusClient);
      SnapshotSave.warnOfRoom(file, total, err);
      SnapshotSave.save(
          rows.isSkipped()
              ? client.maintenance().nativeSnapshot()
              : client.maintenance().snapshot(),
          file,
          limit,
          bytes -> bar.show(bytes, total),
          rows::verify);
    } catch (CommandException e) {
      // Damage has one exit status, whether the member or this command finds it.
      throw String.valueOf(e.getMessage()).contains("integrity check") ? e.with(Exit.ERROR) : e;
    } finally {
      bar.end();
    }
    spec.commandLine().getOut().println("Snapshot saved at " + file);
    return 0;
  }

  /**
   * The approximate size of the snapshot; 0 if the user may not read the status. Reports an
   * unreachable member within seconds.
   */
  private long storeBytes(Client client) {
    try {
      Maintenance.Status status = client.maintenance().status().toCompletableFuture().join();
      return status.db().sizeBytes();
    } catch (CompletionException e) {
      if (e.getCause() instanceof ClientException.Refused) {
        return 0;
      }
      Throwable cause = e.getCause() == null ? e : e.getCause();
      String hint = member.hasUser() ? LOGIN_NEEDS_MAJORITY : "";
      throw new CommandException(Exit.INTERRUPTED, cause.getMessage() + hint, cause);
    }
  }
}
