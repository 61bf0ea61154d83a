package io.quorate.storage.journal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The body of a write record: all messages of one call to the journal, which become durable
 * atomically.
 *
 * <pre>
 * write:   persistenceId:text group:4 firstSequenceNr:8 count:4 writer:text message*
 * message: payloadType:1 timestamp:8 manifest:text length:4 payload
 * </pre>
 */
final class WriteRecord {
  /** The payload is an event as {@link LogEventCodec} writes it. */
  static final byte PAYLOAD_EVENT = 1;

  /** The payload is serializer:4, manifest:text, bytes, from Pekko Serialization. */
  static final byte PAYLOAD_SERIALIZED = 2;

  /** The group of a write that does not belong to the Raft log. */
  private static final int NO_GROUP = -1;

  /**
   * One stored message.
   *
   * @param persistenceId its persistence id
   * @param sequenceNr its sequence number
   * @param writer the id of the actor incarnation that wrote it
   * @param timestamp when it was written, in milliseconds
   * @param manifest the manifest of the event adapter
   * @param body its payload
   */
  record Message(
      String persistenceId,
      long sequenceNr,
      String writer,
      long timestamp,
      String manifest,
      Body body) {
    byte payloadType() {
      return body.type();
    }

    ByteBuffer payload() {
      return body.bytes();
    }
  }

  /**
   * The payload of a message.
   *
   * @param type how to read {@code bytes}
   * @param bytes valid only until the reader advances
   */
  record Body(byte type, ByteBuffer bytes) {}

  /**
   * The facts of one write that {@link JournalState} needs.
   *
   * @param persistenceId its persistence id
   * @param lastSequenceNr the last sequence number of the write
   * @param events all of its messages if it belongs to the Raft log, else empty
   */
  record AppendedWrite(String persistenceId, long lastSequenceNr, List<LogEvent> events) {}

  private WriteRecord() {}

  /** Starts a write; {@code count} messages follow. */
  static void begin(
      RecordBuffer to,
      String persistenceId,
      boolean ofRaftLog,
      long firstSequenceNr,
      int count,
      String writer) {
    to.putText(persistenceId);
    int group = ofRaftLog ? LogEventCodec.GROUP : NO_GROUP;
    to.ensureCapacity(16).putInt(group).putLong(firstSequenceNr).putInt(count);
    to.putText(writer);
  }

  /** Puts a message whose payload is {@code event}. */
  static void putEvent(RecordBuffer to, long timestamp, String manifest, LogEvent event) {
    to.ensureCapacity(9).put(PAYLOAD_EVENT).putLong(timestamp);
    to.putText(manifest);
    int bytes = LogEventCodec.sizeOf(event);
    ByteBuffer buffer = to.ensureCapacity(4 + bytes).putInt(bytes);
    LogEventCodec.encode(event, buffer);
  }

  /** Puts a message that Pekko Serialization has turned into {@code bytes}. */
  static void putSerialized(
      RecordBuffer to,
      long timestamp,
      String manifest,
      int serializerId,
      String serializerManifest,
      byte[] bytes) {
    to.ensureCapacity(9).put(PAYLOAD_SERIALIZED).putLong(timestamp);
    to.putText(manifest);
    int lengthAt = to.ensureCapacity(4).position();
    to.ensureCapacity(4).putInt(0);
    to.ensureCapacity(4).putInt(serializerId);
    to.putText(serializerManifest);
    ByteBuffer buffer = to.ensureCapacity(bytes.length).put(bytes);
    buffer.putInt(lengthAt, buffer.position() - lengthAt - 4);
  }

  /** The messages in {@code body}. Throws a runtime exception if it is malformed. */
  static List<Message> read(ByteBuffer body) {
    List<Message> messages = new ArrayList<>();
    while (body.hasRemaining()) {
      String persistenceId = RecordBuffer.getText(body);
      body.getInt(); // The group; the type of each payload tells the same.
      long firstSequenceNr = body.getLong();
      int count = body.getInt();
      String writer = RecordBuffer.getText(body);
      for (int i = 0; i < count; i++) {
        byte type = body.get();
        long timestamp = body.getLong();
        String manifest = RecordBuffer.getText(body);
        int bytes = body.getInt();
        ByteBuffer payload = body.slice(body.position(), bytes);
        body.position(body.position() + bytes);
        messages.add(
            new Message(
                persistenceId,
                firstSequenceNr + i,
                writer,
                timestamp,
                manifest,
                new Body(type, payload)));
      }
    }
    return messages;
  }
}
