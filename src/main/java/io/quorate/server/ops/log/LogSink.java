package io.quorate.server.ops.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import java.io.IOException;

/** Where the lines of the log go. Used by one thread. */
public interface LogSink {
  /**
   * Takes {@code line}, which ends with a line feed.
   *
   * @param event the event that the line describes
   */
  void write(ILoggingEvent event, String line) throws IOException;

  /** Passes on what earlier writes have kept. */
  void flush() throws IOException;
}
