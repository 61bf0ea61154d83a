package io.quorate.server.ops.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Writes lines to a stream, many at once. */
public final class StreamSink implements LogSink {
  private static final int BATCH_CHARS = 64 * 1024;

  private final OutputStream out;
  private final StringBuilder lines = new StringBuilder();

  /** A sink that writes to {@code out}. */
  public StreamSink(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(ILoggingEvent event, String line) throws IOException {
    lines.append(line);
    if (lines.length() > BATCH_CHARS) {
      flush();
    }
  }

  @Override
  public void flush() throws IOException {
    byte[] bytes = lines.toString().getBytes(StandardCharsets.UTF_8);
    lines.setLength(0);
    out.write(bytes);
    out.flush();
  }
}
