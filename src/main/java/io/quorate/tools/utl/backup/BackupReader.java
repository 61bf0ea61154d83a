package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.RestoredKeys;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.revert.KeyState;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Reads backups for {@code quorate ctl revert}, which passes on the flags of {@code backup}. */
public final class BackupReader {
  @Mixin private TargetFlags target = new TargetFlags();
  @Mixin private ChainFlags cluster = new ChainFlags();

  private BackupReader() {}

  /**
   * Restores the keys at the end of the second {@code time}, or else at {@code revision}. Blocks.
   *
   * @param flags each as {@code --name=value}
   */
  public static KeyState open(
      List<String> flags, Optional<Instant> time, long revision, Consumer<String> notes)
      throws IOException {
    BackupReader reader =
        CommandLine.populateCommand(new BackupReader(), flags.toArray(String[]::new));
    try (BackupTarget open = reader.target.open()) {
      BackupFiles files = reader.target.files(open);
      List<Chain> chains = reader.cluster.chains(files);
      RestorePoint point =
          time.isPresent()
              ? reader.cluster.at(files, chains, endOf(time.get(), chains), notes)
              : RestorePoint.ofRevision(chains, revision);
      notes.accept("Reading revision %d from the backups...".formatted(point.revision()));
      return new RestoredKeys(files, point, reader.target.workDir());
    }
  }

  /** The end of a second, or the last backup if that was taken in it. */
  private static Instant endOf(Instant second, List<Chain> chains) throws IOException {
    Instant first = chains.get(0).base().time();
    Instant last = RestorePoint.end(chains);
    if (second.isAfter(last) || second.getEpochSecond() < first.getEpochSecond()) {
      throw new BackupException(
          "no backup covers %s; give a time from %s to %s"
              .formatted(
                  TimeText.of(second.getEpochSecond()),
                  TimeText.of(first.getEpochSecond()),
                  TimeText.of(last.getEpochSecond())));
    }
    return last.getEpochSecond() == second.getEpochSecond() ? last : second.plusSeconds(1);
  }
}
