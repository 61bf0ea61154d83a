package io.quorate.tools.ctl.command;

import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.session.MemberMetrics;
import io.quorate.tools.ctl.session.MemberPage;
import java.io.IOException;

/** Reads the resident memory of a member from its metrics. */
final class MemoryMetric {
  private static final String NAME = "process_resident_memory_bytes";

  private MemoryMetric() {}

  /**
   * Reads the memory in bytes.
   *
   * @throws CommandException if the member does not answer, or has no such metric
   */
  static double read(TlsFiles tls, String endpoint) {
    Endpoint member = Endpoint.parse(endpoint);
    String url = member + "/metrics";
    if (member.isUnix()) {
      throw new CommandException(Exit.ERROR, "cannot read metrics from the socket " + member);
    }
    try {
      return new MemberMetrics(MemberPage.read(tls, member, "/metrics"))
          .samples(NAME).stream()
              .mapToDouble(MemberMetrics.Sample::value)
              .findFirst()
              .orElseThrow(() -> new CommandException(Exit.ERROR, "no such metric at " + url));
    } catch (IOException e) {
      throw new CommandException(Exit.ERROR, url + ": " + e);
    }
  }
}
