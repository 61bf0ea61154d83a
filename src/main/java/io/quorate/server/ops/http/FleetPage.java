package io.quorate.server.ops.http;

import io.quorate.node.fleet.FleetMemberStatus;
import io.quorate.node.fleet.FleetView;
import java.io.StringWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Renders the response of {@code /fleet}: one JSON object, with ids in etcd's notation. Stateless.
 */
final class FleetPage {
  private static final JsonFactory JSON = new JsonFactory();

  private FleetPage() {}

  /** Renders {@code view}; {@code nowNanos} determines the age of each status. */
  static String render(FleetView view, long nowNanos) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      out.writeStartObject();
      out.writeBooleanProperty("running", view.running());
      out.writeStringProperty("member_id", Long.toHexString(view.self()));
      out.writeNumberProperty("raft_term", view.term());
      out.writeStringProperty("leader", Long.toHexString(view.leader()));
      out.writeArrayPropertyStart("members");
      for (FleetView.MemberView seen : view.members()) {
        member(out, view, seen, nowNanos);
      }
      out.writeEndArray();
      out.writeEndObject();
    }
    return text.toString();
  }

  private static void member(
      JsonGenerator out, FleetView view, FleetView.MemberView seen, long nowNanos) {
    out.writeStartObject();
    out.writeStringProperty("id", Long.toHexString(seen.id()));
    out.writeStringProperty("name", seen.name());
    out.writeStringProperty("address", seen.address());
    out.writeStringProperty("reach", seen.reach().name().toLowerCase(Locale.ROOT));
    out.writeBooleanProperty("leads", seen.id() == view.leader());
    FleetMemberStatus last = seen.last();
    if (last != null) {
      out.writeNumberProperty(
          "age_ms", TimeUnit.NANOSECONDS.toMillis(nowNanos - seen.heardNanos()));
      status(out, last, seen.isServing());
    }
    out.writeEndObject();
  }

  private static void status(JsonGenerator out, FleetMemberStatus last, boolean serving) {
    out.writeStringProperty("version", last.version());
    out.writeNumberProperty("raft_term", last.raft().term());
    out.writeStringProperty("leader", Long.toHexString(last.raft().leader()));
    out.writeBooleanProperty("learner", last.raft().learner());
    out.writeNumberProperty("applied_index", last.raft().applied());
    out.writeNumberProperty("revision", last.store().revision());
    out.writeNumberProperty("db_size", last.store().fileBytes());
    out.writeNumberProperty("db_size_in_use", last.store().usedBytes());
    out.writeBooleanProperty("serving", serving);
    out.writeBooleanProperty("quarantined", last.health().quarantined());
    out.writeArrayPropertyStart("alarms");
    for (String alarm : last.health().alarms()) {
      out.writeString(alarm);
    }
    out.writeEndArray();
    out.writeNumberProperty("heap_bytes", last.load().heapBytes());
    out.writeNumberProperty("uptime_seconds", last.load().uptimeSeconds());
  }
}
