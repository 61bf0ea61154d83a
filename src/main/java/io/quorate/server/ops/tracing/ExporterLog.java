package io.quorate.server.ops.tracing;

import io.quorate.platform.log.FieldLogger;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.slf4j.Logger;

/**
 * Passes on what the SDK logs by the logger of the JDK, such as that the collector cannot be
 * reached. The SDK itself limits how often it does.
 */
final class ExporterLog extends Handler {
  private static final Logger LOG = FieldLogger.of(ExporterLog.class);

  /** The JDK drops loggers that nobody refers to, and their handlers. */
  private static final java.util.logging.Logger SDK =
      java.util.logging.Logger.getLogger("io.opentelemetry");

  private ExporterLog() {}

  /** Begins to pass on, once in a JVM. */
  static synchronized void install() {
    if (SDK.getHandlers().length == 0) {
      SDK.setUseParentHandlers(false);
      SDK.addHandler(new ExporterLog());
    }
  }

  @Override
  public void publish(LogRecord event) {
    if (event.getLevel().intValue() >= Level.WARNING.intValue()) {
      LOG.atWarn().addKeyValue("reason", event.getMessage()).log("cannot export spans");
    }
  }

  @Override
  public void flush() {
    // Nothing is kept.
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
