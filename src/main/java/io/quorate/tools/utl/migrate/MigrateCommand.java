package io.quorate.tools.utl.migrate;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.platform.log.Progress;
import io.quorate.platform.threads.Daemons;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.flags.Access;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl migrate}. */
@Command(
    name = "migrate",
    description = {
      "Replicates a running cluster to a copy of it, until clients can switch over.",
      "Start it first. Then start the copy from a snapshot of the source: imported from etcd, or",
      "exported to it. Each revision of the source gets the same revision in the copy, which",
      "nobody else may write to.",
      "Once the copy has caught up, press Enter for the cutover, which makes the source refuse",
      "writes. The command succeeds only if keys, leases, users and roles are then equal. Changes",
      "of users, roles and alarms after the snapshot are not copied.",
      "It then renews each lease in the copy until that has expired in the source, or until you",
      "have stopped the source and pressed Enter again.",
      ""
    })
public final class MigrateCommand implements Callable<Integer> {
  /** The time-out of a call: that long, a cluster may be out of reach. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration FINAL_COMPARISON_MAX = Duration.ofSeconds(2);

  /** Time for an operator to notice a refusal, and to restart the members of the copy. */
  private static final Duration REFUSAL_MAX = Duration.ofHours(1);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--from",
      required = true,
      split = ",",
      paramLabel = "URL,...",
      description = "endpoints of the source")
  private List<String> from = List.of();

  @Option(
      names = "--from-cacert",
      paramLabel = "FILE",
      defaultValue = "",
      description = "PEM file with the trusted CAs of the source")
  private String fromAuthorities = "";

  @Option(
      names = "--from-cert",
      paramLabel = "FILE",
      defaultValue = "",
      description = "PEM file with the client certificate for the source")
  private String fromCertificate = "";

  @Option(
      names = "--from-key",
      paramLabel = "FILE",
      defaultValue = "",
      description = "PEM file with its private key")
  private String fromKey = "";

  @Option(
      names = "--from-user",
      paramLabel = "NAME:PASSWORD",
      defaultValue = "",
      description = "user of the source, with role root")
  private String fromUser = "";

  @Option(
      names = "--to",
      split = ",",
      paramLabel = "URL,...",
      description = "endpoints of the copy; the command waits until they are up")
  private List<String> to = List.of();

  @Option(
      names = "--to-cacert",
      paramLabel = "FILE",
      defaultValue = "",
      description = "the same for the copy")
  private String toAuthorities = "";

  @Option(names = "--to-cert", paramLabel = "FILE", defaultValue = "")
  private String toCertificate = "";

  @Option(names = "--to-key", paramLabel = "FILE", defaultValue = "")
  private String toKey = "";

  @Option(names = "--to-user", paramLabel = "NAME:PASSWORD", defaultValue = "")
  private String toUser = "";

  @Option(names = "--fence", arity = "0", description = "accepted without effect")
  private boolean fence;

  @Option(names = "--lift-fence", description = "only make --from accept writes again")
  private boolean liftFence;

  @Option(
      names = "--work-dir",
      paramLabel = "DIR",
      description = "directory for the changes that are not copied yet; default ${DEFAULT-VALUE}")
  private Path workDir = Path.of(System.getProperty("java.io.tmpdir"));

  private final AtomicInteger enters = new AtomicInteger();

  @Override
  public Integer call() {
    if (liftFence && fence) {
      throw CommandException.badArguments("--fence and --lift-fence exclude each other");
    }
    if (!liftFence && to.isEmpty()) {
      throw new CommandException(Exit.ERROR, "Missing required option: '--to=URL,...'");
    }
    Access source =
        new Access(from, false, fromAuthorities, fromCertificate, fromKey, fromUser, "");
    try (Client sourceClient = open(source)) {
      if (liftFence) {
        say("waiting for the source at " + String.join(",", from));
        boolean lifted = new Fence(sourceClient.maintenance()).lift();
        say(lifted ? "the fence is lifted" : "the source has no fence");
      } else {
        migrate(new MigrationSide("--from", sourceClient, from, urls -> builder(source.at(urls))));
      }
      return 0;
    } catch (IllegalArgumentException e) {
      throw new CommandException(Exit.BAD_ARGUMENTS, String.valueOf(e.getMessage()), e);
    } catch (ClientException e) {
      throw new CommandException(Exit.INTERRUPTED, String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(Exit.INTERRUPTED, "interrupted", e);
    }
  }

  private void migrate(MigrationSide source) throws InterruptedException {
    Access copy = new Access(to, false, toAuthorities, toCertificate, toKey, toUser, "");
    try (Client copyClient = open(copy);
        Migration migration =
            new Migration(
                source,
                new MigrationSide("--to", copyClient, to, urls -> builder(copy.at(urls))),
                workDir,
                new Migration.Times(
                    Progress.INTERVAL, FINAL_COMPARISON_MAX, REFUSAL_MAX, CALL_TIMEOUT),
                this::say)) {
      countEnters(System.in);
      KeyComparison.Match last = migration.run(() -> enters.get() > 0);
      enters.set(0);
      say("equal at %s: point the clients to %s".formatted(last, String.join(",", to)));
      // On standard error, so that the last line of the output stays the result.
      PrintWriter err = spec.commandLine().getErr();
      migration.keepLeases(() -> enters.getAndSet(0) > 0, err::println);
    }
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
  }

  private static Client open(Access access) {
    return builder(access).open();
  }

  private static ClientBuilder builder(Access access) {
    return access.builder().callTimeout(CALL_TIMEOUT);
  }

  /** Counts the lines of {@code in}. Its end is none, so that it cannot start a cutover. */
  private void countEnters(InputStream in) {
    Daemons.start(
        "enter",
        () -> {
          try {
            for (int next = in.read(); next >= 0; next = in.read()) {
              enters.addAndGet(next == '\n' ? 1 : 0);
            }
          } catch (IOException e) {
            // Without standard input nobody can press Enter.
          }
        });
  }
}
