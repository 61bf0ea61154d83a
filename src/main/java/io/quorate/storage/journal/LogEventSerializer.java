package io.quorate.storage.journal;

import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The Pekko serializer of log events, for other journal plugins; {@link FileJournal} calls {@link
 * LogEventCodec} directly. Stateless.
 */
public final class LogEventSerializer extends SerializerWithStringManifest {
  /** The id of this serializer in stored messages; it never changes. */
  public static final int IDENTIFIER = 19_032_001;

  private static final String MANIFEST = "log-event";

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object event) {
    return MANIFEST;
  }

  @Override
  public byte[] toBinary(Object event) {
    if (event instanceof LogEvent logEvent) {
      return LogEventCodec.toArray(logEvent);
    }
    throw new IllegalArgumentException("not an event of the log: " + event.getClass().getName());
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(MANIFEST)) {
      throw new NotSerializableException("manifest " + manifest + ", expected " + MANIFEST);
    }
    return LogEventCodec.decode(ByteBuffer.wrap(bytes));
  }
}
