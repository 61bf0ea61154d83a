package io.quorate.tools.utl.migrate;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.utl.flags.Access;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl migrate}. */
@Command(
    name = "migrate",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Replicates a running cluster to a copy of it, until clients can switch over.",
      "The copy starts from a snapshot of the source: imported from etcd, or exported to"
          + " it. Each",
      "revision of the source gets the same revision in the copy, which nobody else may write to.",
      "Once the copy has caught up, stop the clients that write to the source, and press Enter.",
      "The command succeeds only if keys, leases, users and roles are then equal. Changes of",
      "users, roles and alarms after the snapshot are not copied.",
      ""
    })
public final class MigrateCommand implements Callable<Integer> {
  /** The time-out of a call: hashing a large store takes long, and the copy may still start. */
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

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
      required = true,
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

  @Override
  public Integer call() {
    Access source =
        new Access(from, false, fromAuthorities, fromCertificate, fromKey, fromUser, "");
    Access copy = new Access(to, false, toAuthorities, toCertificate, toKey, toUser, "");
    PrintWriter out = spec.commandLine().getOut();
    AtomicBoolean entered = new AtomicBoolean();
    try (Client sourceClient = open(source);
        Client copyClient = open(copy)) {
      awaitEnter(System.in, entered);
      Migration migration =
          new Migration(
              new MigrationSide("--from", sourceClient, from, url -> open(source.at(url))),
              new MigrationSide("--to", copyClient, to, url -> open(copy.at(url))),
              REPORT_INTERVAL,
              line -> {
                out.println(line);
                out.flush();
              });
      ClusterCopy.Match last = migration.run(entered::get);
      out.println("equal at %s: point the clients to %s".formatted(last, String.join(",", to)));
      out.flush();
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

  private static Client open(Access access) {
    return access.builder().callTimeout(CALL_TIMEOUT).open();
  }

  /** Notes the first line of {@code in}. Its end is none: then only a signal ends the command. */
  private static void awaitEnter(InputStream in, AtomicBoolean entered) {
    Thread reader =
        new Thread(
            () -> {
              try {
                int next = in.read();
                while (next >= 0 && next != '\n') {
                  next = in.read();
                }
                entered.set(next == '\n');
              } catch (IOException e) {
                // Without standard input nobody can press Enter.
                entered.set(false);
              }
            },
            "enter");
    reader.setDaemon(true);
    reader.start();
  }
}
