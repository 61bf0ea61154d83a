package io.quorate.server.ops.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.node.fleet.FleetMemberStatus;
import io.quorate.node.fleet.FleetView;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Renders the response of {@code /fleet}: one JSON object, with ids in etcd's notation. Stateless.
 */
final class FleetPage {
  private static final JsonFactory JSON = new JsonFactory();

  private FleetPage() {}

  /** Renders {@code view}; {@code nowNanos} determines the age of each status. */
  static String render(FleetView view, long nowNanos) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      out.writeStartObject();
      out.writeBooleanField("running", view.running());
      out.writeStringField("member_id", Long.toHexString(view.self()));
      out.writeNumberField("raft_term", view.term());
      out.writeStringField("leader", Long.toHexString(view.leader()));
      out.writeArrayFieldStart("members");
      for (FleetView.MemberView seen : view.members()) {
        member(out, view, seen, nowNanos);
      }
      out.writeEndArray();
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void member(
      JsonGenerator out, FleetView view, FleetView.MemberView seen, long nowNanos)
      throws IOException {
    out.writeStartObject();
    out.writeStringField("id", Long.toHexString(seen.id()));
    out.writeStringField("name", seen.name());
    out.writeStringField("address", seen.address());
    out.writeStringField("reach", seen.reach().name().toLowerCase(Locale.ROOT));
    out.writeBooleanField("leads", seen.id() == view.leader());
    FleetMemberStatus last = seen.last();
    if (last != null) {
      out.writeNumberField("age_ms", TimeUnit.NANOSECONDS.toMillis(nowNanos - seen.heardNanos()));
      status(out, last, seen.isServing());
    }
    out.writeEndObject();
  }

  private static void status(JsonGenerator out, FleetMemberStatus last, boolean serving)
      throws IOException {
    out.writeStringField("version", last.version());
    out.writeNumberField("raft_term", last.raft().term());
    out.writeStringField("leader", Long.toHexString(last.raft().leader()));
    out.writeBooleanField("learner", last.raft().learner());
    out.writeNumberField("applied_index", last.raft().applied());
    out.writeNumberField("revision", last.store().revision());
    out.writeNumberField("db_size", last.store().fileBytes());
    out.writeNumberField("db_size_in_use", last.store().usedBytes());
    out.writeBooleanField("serving", serving);
    out.writeBooleanField("quarantined", last.health().quarantined());
    out.writeArrayFieldStart("alarms");
    for (String alarm : last.health().alarms()) {
      out.writeString(alarm);
    }
    out.writeEndArray();
    out.writeNumberField("heap_bytes", last.load().heapBytes());
    out.writeNumberField("uptime_seconds", last.load().uptimeSeconds());
  }
}
