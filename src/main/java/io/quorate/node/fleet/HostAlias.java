package io.quorate.node.fleet;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The name of a host in the addresses of Pekko. Pekko parses them with {@link URI}, which refuses
 * names such as {@code shop_etcd}. These get an alias that spells the name in hexadecimal, and that
 * {@link AliasResolver} resolves. All other hosts keep their names.
 */
final class HostAlias {
  private static final String PREFIX = "x";

  /** No real name has this ending (RFC 2606). */
  private static final String SUFFIX = ".quorate.invalid";

  private HostAlias() {}

  /** The name of {@code host} for Pekko. */
  static String of(String host) {
    return isLegal(host)
        ? host
        : PREFIX + HexFormat.of().formatHex(host.getBytes(StandardCharsets.UTF_8)) + SUFFIX;
  }

  /** The host that Pekko knows as {@code alias}. */
  static String hostOf(String alias) {
    if (!alias.matches(PREFIX + "(?:[0-9a-f]{2})++\\Q" + SUFFIX + "\\E")) {
      return alias;
    }
    byte[] name = HexFormat.of().parseHex(alias, PREFIX.length(), alias.length() - SUFFIX.length());
    return new String(name, StandardCharsets.UTF_8);
  }

  private static boolean isLegal(String host) {
    try {
      return host.equals(new URI("pekko://fleet@" + host + ":1").getHost());
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
