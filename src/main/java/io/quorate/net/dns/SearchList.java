package io.quorate.net.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The domains in which a name is looked up, as resolv.conf(5) sets them with {@code search}, {@code
 * domain} and {@code options ndots}. JNDI reads only the servers from that file.
 *
 * @param domains without trailing dots
 * @param ndots a name with at least so many dots is first tried as it is, any other one last
 */
record SearchList(List<String> domains, int ndots) {
  private static final int NDOTS_MAX = 15;

  /** The most domains, as in Kubernetes. */
  private static final int DOMAINS_MAX = 32;

  private static final int NAME_CHARS_MAX = 253;
  private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  /** Reads the file; one that cannot be read counts as empty. */
  static SearchList read(Path resolvConf) {
    return parse(textOf(resolvConf), textOf(HOST_NAME).strip());
  }

  /**
   * Parses the text of the file.
   *
   * @param hostName the name of this machine, whose domain applies if the text names none
   */
  static SearchList parse(String text, String hostName) {
    List<String> domains = List.of();
    int ndots = 1;
    for (String line : text.lines().toList()) {
      List<String> words = List.of(line.strip().split("\\s+", -1));
      List<String> values = words.subList(1, words.size());
      switch (words.get(0)) {
        case "search" -> domains = values;
        case "domain" -> domains = values.isEmpty() ? domains : values.subList(0, 1);
        case "options" -> ndots = ndots(values, ndots);
        default -> {}
      }
    }
    if (domains.isEmpty() && hostName.contains(".")) {
      domains = List.of(hostName.substring(hostName.indexOf('.') + 1));
    }
    return new SearchList(
        domains.stream()
            .map(DnsClient::withoutDot)
            .filter(domain -> !domain.isEmpty())
            .limit(DOMAINS_MAX)
            .toList(),
        ndots);
  }

  /** The names to ask for, in their order. A name with a trailing dot is complete. */
  List<String> candidates(String name) {
    if (name.endsWith(".")) {
      return List.of(DnsClient.withoutDot(name));
    }
    List<String> names = new ArrayList<>();
    for (String domain : domains) {
      if (name.length() + 1 + domain.length() <= NAME_CHARS_MAX) {
        names.add(name + "." + domain);
      }
    }
    names.add(name.chars().filter(c -> c == '.').count() >= ndots ? 0 : names.size(), name);
    return names;
  }

  private static int ndots(List<String> options, int before) {
    int ndots = before;
    for (String option : options) {
      if (option.matches("ndots:[0-9]{1,9}")) {
        ndots = Math.min(NDOTS_MAX, Integer.parseInt(option.substring("ndots:".length())));
      }
    }
    return ndots;
  }

  private static String textOf(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
