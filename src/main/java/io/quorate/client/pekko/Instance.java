package io.quorate.client.pekko;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An instance of a service. Its text, which is the value of its key, is the host followed by the
 * ports: {@code 10.0.0.1 management=7626 dns=53/udp}.
 */
record Instance(String host, List<Port> ports) {
  private static final Pattern HOST = Pattern.compile("[^\\s=/]+");
  private static final Pattern PORT = Pattern.compile("([^\\s=]+)=([0-9]{1,5})(?:/(\\w+))?");
  private static final Pattern SPACE = Pattern.compile("\\s+");
  private static final int PORT_MAX = 65_535;

  /** A named port. */
  record Port(String name, int number, String protocol) {
    /** Parses {@code name=number} or {@code name=number/protocol}. */
    static Port parse(String text) {
      Matcher parts = PORT.matcher(text);
      int number = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
      if (number < 1 || number > PORT_MAX) {
        throw new IllegalArgumentException(
            "a port must be name=number or name=number/protocol, with a number from 1 to "
                + PORT_MAX
                + ", not "
                + text);
      }
      return new Port(parts.group(1), number, parts.group(3) == null ? "tcp" : parts.group(3));
    }

    boolean matches(Optional<String> wantedName, Optional<String> wantedProtocol) {
      return wantedName.map(name::equals).orElse(true)
          && wantedProtocol.map(protocol::equalsIgnoreCase).orElse(true);
    }
  }

  /** Checks the host, and copies the list. */
  Instance {
    if (!HOST.matcher(host).matches()) {
      throw new IllegalArgumentException("\"" + host + "\" is not a host");
    }
    ports = List.copyOf(ports);
  }

  /**
   * Parses the value of a key.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static Instance parse(String text) {
    String[] words = SPACE.split(text.strip(), -1);
    List<Port> ports = new ArrayList<>();
    for (int i = 1; i < words.length; i++) {
      ports.add(Port.parse(words[i]));
    }
    return new Instance(words[0], ports);
  }

  /** The value of the key. */
  String text() {
    return ports.stream()
        .map(port -> " " + port.name() + "=" + port.number() + "/" + port.protocol())
        .collect(Collectors.joining("", host, ""));
  }
}
