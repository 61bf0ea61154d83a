package io.quorate.tools.ctl.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One page of a member's metrics, in the text format of Prometheus. An unknown number is NaN. */
public final class MemberMetrics {
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(\\{.*})? (\\S+)");

  private final Map<String, List<Sample>> byName = new HashMap<>();

  /** One line of the page; {@code labels} has the braces. */
  public record Sample(String labels, double value) {
    /** The value of a label, with its escapes; empty if there is none. */
    public String label(String name) {
      int at = Math.max(labels.indexOf("{" + name + "=\""), labels.indexOf("," + name + "=\""));
      int begin = at + name.length() + 3;
      for (int end = begin; at >= 0 && end < labels.length(); end++) {
        if (labels.charAt(end) == '"') {
          return labels.substring(begin, end);
        }
        end += labels.charAt(end) == '\\' ? 1 : 0;
      }
      return "";
    }

    /** The upper bound, if this is a bucket of a histogram. */
    public double bound() {
      return number(label("le"));
    }
  }

  /** Parses a page, and skips malformed lines. */
  public MemberMetrics(String page) {
    page.lines().map(SAMPLE::matcher).filter(Matcher::matches).forEach(this::add);
  }

  private void add(Matcher line) {
    byName
        .computeIfAbsent(line.group(1), same -> new ArrayList<>())
        .add(new Sample(line.group(2) == null ? "" : line.group(2), number(line.group(3))));
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text.replace("Inf", "Infinity"));
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  /** The samples with this name, in the order of the page. */
  public List<Sample> samples(String name) {
    return List.copyOf(byName.getOrDefault(name, List.of()));
  }

  /** The sum of the samples with this name. */
  public double value(String name) {
    return samples(name).stream().mapToDouble(Sample::value).reduce(Double::sum).orElse(Double.NaN);
  }

  /** A label of a metric that exists only for its labels, such as a version. */
  public Optional<String> info(String name, String label) {
    return samples(name).stream()
        .filter(sample -> sample.value() != 0)
        .map(sample -> sample.label(label))
        .findFirst();
  }

  /** The id of the member, in hexadecimal. */
  public Optional<String> memberId() {
    return info("etcd_server_id", "server_id");
  }

  /** The version of Quorate; empty for etcd. */
  public Optional<String> quorateVersion() {
    return info("quorate_version", "version");
  }
}
