package io.quorate.server.ops.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.rolling.RollingPolicy;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.TriggeringPolicyBase;
import ch.qos.logback.core.rolling.helper.CompressionMode;
import io.quorate.server.config.LogRotation;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.Executor;

/**
 * Rotates the file of a {@code RollingFileAppender} before it would exceed its size. Logback's own
 * policies cannot produce the names of {@link RotatedFiles}.
 */
final class EtcdRollingPolicy extends TriggeringPolicyBase<ILoggingEvent> implements RollingPolicy {
  private final Path file;
  private final LogRotation rotation;
  private final RotatedFiles old;
  private final Encoder<ILoggingEvent> encoder;
  private long bytes;

  /**
   * @param cleaner compresses and deletes old files
   */
  EtcdRollingPolicy(
      Path file,
      LogRotation rotation,
      Encoder<ILoggingEvent> encoder,
      Clock clock,
      Executor cleaner) {
    this.file = file.toAbsolutePath();
    this.rotation = rotation;
    this.encoder = encoder;
    this.old = new RotatedFiles(file, rotation, clock, cleaner);
    this.bytes = file.toFile().length();
  }

  @Override
  public boolean isTriggeringEvent(File active, ILoggingEvent event) {
    int length = encoder.encode(event).length;
    boolean full = bytes > 0 && bytes + length > rotation.bytesMax();
    bytes = (full ? 0 : bytes) + length;
    return full;
  }

  @Override
  public void rollover() {
    try {
      old.rotate();
    } catch (IOException e) {
      throw new RolloverFailure("cannot rename " + file, e);
    }
  }

  @Override
  public String getActiveFileName() {
    return file.toString();
  }

  @Override
  public CompressionMode getCompressionMode() {
    return rotation.compress() ? CompressionMode.GZ : CompressionMode.NONE;
  }

  @Override
  public void setParent(FileAppender<?> appender) {}
}
