package io.quorate.tools.ctl;

import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A run of {@code ctl} in this JVM. */
public record CtlRun(int exit, String out, String err) {
  public static CtlRun of(String endpoints, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> variables = Map.of("ETCDCTL_ENDPOINTS", endpoints);
    Standard standard =
        new Standard(InputStream.nullInputStream(), new Output(out), new Output(err), variables);
    int exit = CtlMain.execute(standard, arguments);
    return new CtlRun(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** The arguments of the command that the output proposes last. */
  String proposed() {
    return out.substring(out.lastIndexOf("quorate ctl ") + "quorate ctl ".length()).strip();
  }
}
