package io.quorate.tools.ctl.undo;

import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.Scope;
import io.quorate.tools.utl.backup.BackupReader;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The flags with which {@code revert} reads backups. They are those of {@code quorate utl backup},
 * whose libraries the launcher adds only to a command line with {@code --backup}.
 */
final class BackupFlags {
  static final Flag TARGET =
      Flag.text(
          "backup", "read the earlier state from this snapshot file or --target of \"utl backup\"");

  static final List<Flag> OTHERS =
      List.of(
          Flag.text("backup-name", "read this backup, and no later one"),
          Flag.text("cluster-id", "read only the backups of this cluster"),
          Flag.text("encryption-key-file", "key of the backups"),
          Flag.text("s3-addressing-style", "path or virtual"),
          Flag.text("s3-cacert", "CAs of the S3 endpoint"),
          Flag.text("s3-credentials-file", "file in the format of ~/.aws/credentials"),
          Flag.text("s3-endpoint", "URL of the S3 endpoint"),
          Flag.isSet("s3-metadata-service", "as a last resort, get the key from EC2, ECS or EKS"),
          Flag.text("s3-profile", "profile of the credentials"),
          Flag.text("s3-region", "region of the bucket"),
          Flag.text("work-dir", "directory for a temporary copy of the store"));

  private BackupFlags() {}

  /** Whether the state comes from backups; refuses the other flags if it does not. */
  static boolean areGiven(Flags flags) {
    for (Flag flag : OTHERS) {
      if (flags.isGiven(flag.name()) && !flags.isGiven(TARGET.name())) {
        throw CommandException.badArguments("--" + flag.name() + " is only for --backup");
      }
    }
    return flags.isGiven(TARGET.name());
  }

  /** Restores the state at {@code time}, or else at {@code --rev}, or else at the end. */
  static KeyState open(
      CommandText text,
      long clusterId,
      Optional<Instant> time,
      Scope scope,
      Consumer<String> notes) {
    Flags flags = text.flags();
    List<String> passed = new ArrayList<>(List.of("--target=" + flags.text(TARGET.name())));
    passed.add("--connected-cluster=" + clusterId);
    flags
        .asArguments(OTHERS)
        .forEach(flag -> passed.add(flag.replaceFirst("^--backup-name", "--backup")));
    try {
      return BackupReader.open(passed, time, flags.number("rev"), scope, text::fromBackup, notes);
    } catch (IOException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    }
  }
}
