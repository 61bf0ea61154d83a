package io.quorate.node.fleet;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.node.fleet.FleetCommand.Elected;
import io.quorate.node.fleet.FleetCommand.Message;
import io.quorate.node.fleet.FleetCommand.Report;
import java.util.ArrayList;
import java.util.List;

/**
 * The format of fleet messages. Later versions append fields, which this one ignores. Stateless.
 */
final class FleetCodec {
  /** The most bytes of a text, for instance a name; longer texts are truncated. */
  static final int TEXT_BYTES_MAX = 512;

  private static final String REPORT = "report";
  private static final String ELECTED = "leads";

  private FleetCodec() {}

  /** The manifest that identifies a kind of message on the wire. It never changes. */
  static String manifest(Message message) {
    return switch (message) {
      case Report _ -> REPORT;
      case Elected _ -> ELECTED;
    };
  }

  static Bytes encode(Message message) {
    ByteWriter out = new ByteWriter(256).putLong(message.member());
    return switch (message) {
      case Report report -> encode(report, out);
      case Elected elected -> out.putVarLong(elected.term()).toBytes();
    };
  }

  private static Bytes encode(Report report, ByteWriter out) {
    out.putVarLong(report.incarnation()).putVarLong(report.sequence()).put(report.joined());
    FleetMemberStatus status = report.status();
    putText(out, status.name());
    putText(out, status.version());
    FleetMemberStatus.Raft raft = status.raft();
    out.putVarLong(raft.term())
        .putLong(raft.leader())
        .put(raft.learner())
        .putVarLong(raft.applied());
    FleetMemberStatus.Store store = status.store();
    out.putVarLong(store.revision()).putVarLong(store.fileBytes()).putVarLong(store.usedBytes());
    FleetMemberStatus.Health health = status.health();
    out.put(health.serving()).put(health.quarantined()).putVarLong(health.alarms().size());
    health.alarms().forEach(alarm -> putText(out, alarm));
    return out.putVarLong(status.load().heapBytes())
        .putVarLong(status.load().uptimeSeconds())
        .toBytes();
  }

  /**
   * Decodes what {@link #encode} encoded; throws {@link IllegalArgumentException} for anything
   * else.
   */
  static Message decode(String manifest, Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    long member = in.getLong();
    return switch (manifest) {
      case ELECTED -> new Elected(member, in.getVarLong());
      case REPORT ->
          new Report(member, in.getVarLong(), in.getVarLong(), in.getBoolean(), status(in));
      default -> throw new IllegalArgumentException("unknown message of the fleet: " + manifest);
    };
  }

  private static FleetMemberStatus status(ByteReader in) {
    return new FleetMemberStatus(
        text(in),
        text(in),
        new FleetMemberStatus.Raft(in.getVarLong(), in.getLong(), in.getBoolean(), in.getVarLong()),
        new FleetMemberStatus.Store(in.getVarLong(), in.getVarLong(), in.getVarLong()),
        new FleetMemberStatus.Health(in.getBoolean(), in.getBoolean(), alarms(in)),
        new FleetMemberStatus.Load(in.getVarLong(), in.getVarLong()));
  }

  private static List<String> alarms(ByteReader in) {
    int count = in.getVarInt();
    if (count > FleetMemberStatus.ALARMS_MAX) {
      throw new IllegalArgumentException(
          count + " alarms, at most " + FleetMemberStatus.ALARMS_MAX);
    }
    List<String> alarms = new ArrayList<>();
    for (int left = count; left > 0; left--) {
      alarms.add(text(in));
    }
    return alarms;
  }

  private static void putText(ByteWriter out, String text) {
    Bytes bytes = Bytes.utf8(text);
    out.putBytes(bytes.size() <= TEXT_BYTES_MAX ? bytes : bytes.slice(0, TEXT_BYTES_MAX));
  }

  private static String text(ByteReader in) {
    int size = in.getVarInt();
    if (size > TEXT_BYTES_MAX) {
      throw new IllegalArgumentException("text of " + size + " bytes, at most " + TEXT_BYTES_MAX);
    }
    return in.getRaw(size).utf8();
  }
}
