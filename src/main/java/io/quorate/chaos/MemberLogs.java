package io.quorate.chaos;

import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.workload.HistoryRecorder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.regex.Pattern;

/** Reads what members have logged since the last reading, to notice a quarantine or a bug. */
final class MemberLogs {
  /** Parts of the lines with which a member enters quarantine, or finds a reason for it. */
  private static final Pattern QUARANTINE =
      Pattern.compile("store is in quarantine|has found damage|raising the CORRUPT alarm");

  private static final String INTERNAL_ERROR = "internal error while serving a client";

  private final HashMap<String, Long> bytesRead = new HashMap<>();

  void read(MemberProcess member, HistoryRecorder recorder) throws IOException {
    if (!Files.exists(member.logFile())) {
      return;
    }
    long size = Files.size(member.logFile());
    try (InputStream log = Files.newInputStream(member.logFile());
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(log, StandardCharsets.UTF_8))) {
      log.skipNBytes(bytesRead.getOrDefault(member.name(), 0L));
      String quarantine = "";
      String error = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        quarantine = quarantine.isEmpty() && QUARANTINE.matcher(line).find() ? line : quarantine;
        error = error.isEmpty() && line.contains(INTERNAL_ERROR) ? line : error;
      }
      recorder.record(new Fact.LogRead(recorder.now(), member.name(), quarantine));
      if (!error.isEmpty()) {
        recorder.record(new Fact.ErrorLogged(recorder.now(), member.name(), error));
      }
    }
    bytesRead.put(member.name(), size);
  }
}
