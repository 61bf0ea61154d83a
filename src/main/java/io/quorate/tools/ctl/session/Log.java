package io.quorate.tools.ctl.session;

import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.text.GoJson;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** Warnings on standard error: one line of JSON each, with the fields of etcd's log. */
final class Log {
  private static final String TIME = "yyyy-MM-dd'T'HH:mm:ss.SSSSSSX";

  private final Output to;

  Log(Output to) {
    this.to = to;
  }

  void warn(String message, String name, String value) {
    String time =
        DateTimeFormatter.ofPattern(TIME, Locale.ROOT)
            .format(Instant.now().truncatedTo(ChronoUnit.MICROS).atOffset(ZoneOffset.UTC));
    GoJson line = new GoJson().begin('{').name("level").string("warn").name("ts").string(time);
    synchronized (to) {
      to.line(line.name("msg").string(message).name(name).string(value).end('}').toString());
      to.flush();
    }
  }
}
