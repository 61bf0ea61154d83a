package io.quorate.net.discovery;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of {@code --discovery-service}: a name, or {@code _port._protocol.name}.
 *
 * @param name the name of the service alone
 * @param port the name of the port, if the value has one
 */
record ServiceName(String name, Optional<String> port) {
  private static final Pattern WITH_PORT = Pattern.compile("_([^.]+)\\._[^.]+\\.(.+)");

  static ServiceName parse(String text) {
    Matcher parts = WITH_PORT.matcher(text);
    return parts.matches()
        ? new ServiceName(parts.group(2), Optional.of(parts.group(1)))
        : new ServiceName(text, Optional.empty());
  }
}
