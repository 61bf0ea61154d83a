package io.quorate.tools.ctl.doctor;

import io.quorate.tools.ctl.doctor.Facts.Probe;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.text.GoJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A ZIP file for a bug report. The doctor reads no key, and its own credentials are not among the
 * facts. That leaves the secrets in the members' URLs and command lines.
 */
final class Bundle {
  /** Keeps the scheme, the host and the path of a URL, but not its user or its query. */
  private static final Pattern URL =
      Pattern.compile("://(?:[^/\\s\"]*@)?([^\\s\"?#]*+)(?:[?#](?:[^\\s\"\\\\]|\\\\.)*+)?");

  private static final Pattern COMMAND_LINE = Pattern.compile("(?m)^\"cmdline\": \\[(.*)$");
  private static final Pattern STRING = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"");
  private static final Pattern FLAG = Pattern.compile("(--?[a-z][a-z0-9-]*)(?:=(.*))?");
  private static final Pattern HEAP = Pattern.compile("-Xm[sx]\\d+[a-zA-Z]?");

  /** The flags whose values are kept. Those of all others are left out, secret or not. */
  private static final Pattern HARMLESS =
      Pattern.compile(".*-(bytes|count|interval|level|limit|mode|ops|priority|retention|timeout)");

  /** After these flags, even a word that looks like a flag may be a secret. */
  private static final Pattern SECRET = Pattern.compile(".*(password|token|user)");

  private Bundle() {}

  /** Creates {@code file}, which must not exist. */
  static void write(Path file, Facts facts, DoctorText report) throws IOException {
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW))) {
      for (Map.Entry<String, String> entry : entries(facts, report).entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  static Map<String, String> entries(Facts facts, DoctorText report) {
    Map<String, String> files = new LinkedHashMap<>();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    report.print(new Output(text));
    files.put("report.txt", facts.now() + "\n\n" + text.toString(StandardCharsets.UTF_8));
    files.put("report.json", report.json());
    facts.members().value().ifPresent(list -> files.put("members.json", GoJson.of(list)));
    int number = 0;
    for (Probe probe : facts.probes()) {
      String folder = "endpoint-" + ++number + "/";
      files.put(folder + "url.txt", probe.endpoint() + "\n");
      add(files, folder + "first-", probe.first());
      add(files, folder + "last-", probe.last());
      probe
          .pages()
          .forEach((path, page) -> {
            boolean isFleet = path.equals(Probe.FLEET);
            files.put(
                folder + (isFleet ? "fleet.json" : "flags.txt"), isFleet ? page : flags(page));
          });
    }
    files.replaceAll((name, content) -> URL.matcher(content).replaceAll("://$1"));
    return files;
  }

  private static void add(Map<String, String> files, String prefix, Reading reading) {
    reading
        .status()
        .value()
        .ifPresent(status -> files.put(prefix + "status.json", GoJson.of(status)));
    reading
        .ownScrape()
        .ifPresent(page -> files.put(prefix + "metrics.txt", withoutKeys(page.text())));
  }

  static String withoutKeys(String metrics) {
    return metrics.replaceAll("(?m)^quorate_undo_eviction_age_seconds\\{.*\n", "");
  }

  /** The flags in a page of {@code /debug/vars}, one in a line. */
  static String flags(String vars) {
    Matcher line = COMMAND_LINE.matcher(vars);
    Matcher words = STRING.matcher(line.find() ? line.group(1) : "");
    StringBuilder flags = new StringBuilder();
    String awaitsValue = "";
    while (words.find()) {
      String word = words.group(1);
      Matcher flag = FLAG.matcher(word);
      String before = awaitsValue;
      awaitsValue = "";
      if (flag.matches() && !SECRET.matcher(before).matches()) {
        flags.append('\n').append(flag.group(1));
        if (flag.group(2) == null) {
          awaitsValue = flag.group(1);
        } else {
          flags.append(value(flag.group(1), flag.group(2)));
        }
      } else if (!before.isEmpty()) {
        flags.append(value(before, word));
      } else if (HEAP.matcher(word).matches()) {
        flags.append('\n').append(word);
      }
    }
    return flags.toString().strip() + "\n";
  }

  private static String value(String flag, String value) {
    return HARMLESS.matcher(flag).matches() ? "=" + value : "=(omitted)";
  }
}
