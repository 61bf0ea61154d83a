package io.quorate.tools.ctl.session;

import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Where to connect to, and how: the endpoints with TLS and the user. */
public final class Endpoints {
  private Endpoints() {}

  /**
   * Parses endpoints. Blank ones are left out.
   *
   * @param isTls whether those without a scheme use TLS
   * @throws CommandException if one is wrong, or none is left
   */
  static List<Endpoint> parse(List<String> texts, boolean isTls) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (String text : texts) {
      if (!text.isBlank()) {
        try {
          endpoints.add(Endpoint.parse(text, isTls));
        } catch (IllegalArgumentException e) {
          throw CommandException.badArguments(String.valueOf(e.getMessage()));
        }
      }
    }
    if (endpoints.isEmpty()) {
      throw CommandException.badArguments("no endpoint given, see --endpoints");
    }
    return endpoints;
  }

  /**
   * Reads the TLS settings.
   *
   * @param prefix what stands before the names of the flags, such as {@code dest-}
   */
  static TlsFiles tls(Flags flags, String prefix, boolean verifies, Optional<String> name) {
    String cert = file(flags, prefix + "cert");
    String key = file(flags, prefix + "key");
    String authorities = file(flags, prefix + "cacert");
    if (cert.isEmpty() != key.isEmpty()) {
      throw CommandException.badArguments(
          "KeyFile and CertFile must both be present[key: " + key + ", cert: " + cert + "]");
    }
    for (String file : List.of(cert, key, authorities)) {
      if (!file.isEmpty() && !Files.exists(Path.of(file))) {
        throw CommandException.badArguments("open " + file + ": no such file or directory");
      }
    }
    return new TlsFiles(
        authorities.isEmpty() ? Optional.empty() : Optional.of(Path.of(authorities)),
        cert.isEmpty()
            ? Optional.empty()
            : Optional.of(new TlsFiles.Identity(Path.of(cert), Path.of(key))),
        name,
        verifies);
  }

  private static String file(Flags flags, String name) {
    String file = flags.file(name);
    if (file.isEmpty() && flags.isGiven(name)) {
      throw CommandException.badArguments("empty string is passed to --" + name + " option");
    }
    return file;
  }

  /** Reads the user, and asks for a missing password. */
  static Optional<Credentials> credentials(String user, String password, Prompt in, String ask) {
    if (user.isEmpty()) {
      return Optional.empty();
    }
    if (!password.isEmpty()) {
      return Optional.of(new Credentials(user, password));
    }
    int colon = user.indexOf(':');
    return Optional.of(
        colon < 0
            ? new Credentials(user, in.password(ask))
            : new Credentials(user.substring(0, colon), user.substring(colon + 1)));
  }
}
