package io.quorate.server.ops.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import io.quorate.server.config.ServerConfig.LogFormat;
import java.nio.charset.StandardCharsets;

/** Encodes events as {@link LogFormatter} does. Users name this class in {@code logback.xml}. */
public final class EtcdEncoder extends EncoderBase<ILoggingEvent> {
  private LogFormat format = LogFormat.JSON;

  /** An encoder of JSON lines. */
  public EtcdEncoder() {}

  /** Chooses the format; to be called before the first event. */
  public void setFormat(LogFormat format) {
    this.format = format;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    return LogFormatter.format(event, format).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public byte[] headerBytes() {
    return new byte[0];
  }

  @Override
  public byte[] footerBytes() {
    return new byte[0];
  }
}
