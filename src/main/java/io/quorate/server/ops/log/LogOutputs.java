package io.quorate.server.ops.log;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.LogRotation;
import io.quorate.server.config.ServerConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The streams of {@code --log-outputs}, as one stream. If one of them fails, the others still get
 * every line. Used by one thread.
 */
public final class LogOutputs extends OutputStream {
  /**
   * What the process can write to.
   *
   * @param out standard output
   * @param err standard error
   * @param workingDir the directory that relative paths start from
   * @param journal the path of the journal's socket
   */
  public record Surroundings(OutputStream out, OutputStream err, Path workingDir, String journal) {
    /** The process on a machine whose journal, if any, is that of systemd. */
    public Surroundings(OutputStream out, OutputStream err, Path workingDir) {
      this(out, err, workingDir, JournalSink.SOCKET);
    }
  }

  private final List<OutputStream> targets;

  private LogOutputs(List<OutputStream> targets) {
    this.targets = targets;
  }

  /** Opens the outputs of {@code logging}. Lines are appended to existing files. */
  public static LogSink open(ServerConfig.Logging logging, Surroundings process)
      throws ConfigException {
    if (logging.outputs().equals(List.of(ServerConfig.Logging.JOURNAL))) {
      return JournalSink.open(process.journal(), process.err());
    }
    List<OutputStream> targets = new ArrayList<>();
    for (String output : logging.outputs()) {
      targets.add(
          switch (output) {
            case "stdout" -> process.out();
            case "stderr", "default", "" -> process.err();
            default -> file(output, process.workingDir(), logging.rotation());
          });
    }
    return new StreamSink(targets.size() == 1 ? targets.get(0) : new LogOutputs(targets));
  }

  private static OutputStream file(String path, Path workingDir, Optional<LogRotation> rotation)
      throws ConfigException {
    try {
      Path file = workingDir.resolve(path);
      return rotation.isPresent()
          ? new RotatedFile(file, rotation.get(), Clock.systemUTC(), RotatedFile.cleaner())
          : Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException | InvalidPathException e) {
      String reason =
          e instanceof NoSuchFileException ? "no such file or directory" : e.getMessage();
      throw ConfigException.verify("open sink \"" + path + "\": open " + path + ": " + reason);
    }
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    each(target -> target.write(bytes, offset, length));
  }

  @Override
  public void flush() throws IOException {
    each(OutputStream::flush);
  }

  private interface Action {
    void on(OutputStream target) throws IOException;
  }

  private void each(Action action) throws IOException {
    IOException failure = null;
    for (OutputStream target : targets) {
      try {
        action.on(target);
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
