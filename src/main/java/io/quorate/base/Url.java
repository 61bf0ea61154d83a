package io.quorate.base;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/**
 * A URL as Go's {@code net/url} reads it, with its error messages. Unlike {@code java.net.URI} it
 * takes any host name, such as one with an underscore. A user, a query and a fragment stay in the
 * text, and mean nothing.
 *
 * <p>It takes more than Go in two places: the path of a Unix domain socket may have any characters,
 * and the zone of an IPv6 address may follow a plain {@code %} instead of {@code %25}.
 *
 * @param scheme in lower case; empty if there is none
 * @param host a name or an address; IPv6 without brackets, as in {@code fe80::1%eth0}; may be empty
 * @param port {@link #NO_PORT} if there is none, 0 if it is empty; may be above {@link #PORT_MAX}
 * @param path the path; for {@code unix} and {@code unixs} all that follows the scheme
 * @param text the URL as it was given, with the scheme in lower case. Ids of members and clusters
 *     are derived from it, so it is never normalized
 */
public record Url(String scheme, String host, int port, String path, String text) {
  /** The port of a URL that names none. */
  public static final int NO_PORT = -1;

  /** The highest port of TCP. */
  public static final int PORT_MAX = 65_535;

  private static final String HOST_MARKS = "-._~!$&'()*+,;=:<>\"";
  private static final String USER_MARKS = "-._~!$&'()*+,;=:%@";
  private static final String PERCENT = "%25";
  private static final int ASCII_END = 0x80;

  /** A text is no URL. The message is that of etcd. */
  public static final class Malformed extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String reason;

    private Malformed(String message, String reason) {
      super(message);
      this.reason = reason;
    }

    /** The message without the URL. */
    public String reason() {
      return reason;
    }
  }

  /** Parses any URL; throws {@link Malformed}. */
  public static Url parse(String given) {
    for (int i = 0; i < given.length(); i++) {
      if (given.charAt(i) < ' ' || given.charAt(i) == 0x7f) {
        throw malformed(given, "net/url: invalid control character in URL");
      }
    }
    String scheme = scheme(given);
    String text = scheme + given.substring(scheme.length());
    String rest = scheme.isEmpty() ? given : given.substring(scheme.length() + 1);
    if (isUnix(scheme)) {
      return new Url(scheme, "", NO_PORT, rest.startsWith("//") ? rest.substring(2) : rest, text);
    }
    rest = before(before(rest, '#'), '?');
    if (scheme.isEmpty() && before(rest, '/').contains(":")) {
      throw malformed(given, "first path segment in URL cannot contain colon");
    }
    if (!rest.startsWith("//")) {
      return new Url(scheme, "", NO_PORT, rest, text);
    }
    String authority = before(rest.substring(2), '/');
    String hostAndPort = authority.substring(authority.lastIndexOf('@') + 1);
    String hostText = hostText(given, hostAndPort);
    int port = port(given, hostAndPort.substring(hostText.length()));
    String host = hostText.startsWith("[") ? ipv6(given, hostText) : unescape(given, hostText);
    checkUser(given, authority.substring(0, authority.length() - hostAndPort.length()));
    return new Url(scheme, host, port, rest.substring(2 + authority.length()), text);
  }

  /**
   * Parses a URL of a member, as etcd's flags and {@code member add} take it: {@code http} or
   * {@code https} with a port and without a path, or {@code unix} or {@code unixs} with the path of
   * a socket. Throws {@link Malformed}.
   */
  public static Url parseOfMember(String given) {
    String text = given.strip();
    Url url = parse(text);
    if (url.isUnix()) {
      if (url.path.isEmpty()) {
        throw unfit(text, "URL has no path of a socket");
      }
    } else if (!url.isHttp()) {
      throw unfit(text, "URL scheme must be http, https, unix, or unixs");
    } else if (url.port == NO_PORT) {
      throw unfit(text, "URL address does not have the form \"host:port\"");
    } else if (!url.path.isEmpty()) {
      throw unfit(text, "URL must not contain a path");
    }
    return url;
  }

  /** Host and port as written in a URL. */
  public static String authority(String host, int port) {
    String escaped = host.replace("%", PERCENT);
    return bracketed(escaped) + ":" + port;
  }

  /** {@code host}, in brackets if it is an IPv6 address. */
  public static String bracketed(String host) {
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /** {@code host} without the brackets of an IPv6 address. */
  public static String unbracketed(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /** Whether the scheme is {@code http} or {@code https}. */
  public boolean isHttp() {
    return scheme.equals("http") || scheme.equals("https");
  }

  /** Whether this is the path of a Unix domain socket. */
  public boolean isUnix() {
    return isUnix(scheme);
  }

  private static boolean isUnix(String scheme) {
    return scheme.equals("unix") || scheme.equals("unixs");
  }

  /** Whether the URL requires TLS. */
  public boolean isTls() {
    return scheme.equals("https") || scheme.equals("unixs");
  }

  /** Whether it names a host and a port that one can connect to. */
  public boolean hasHostAndPort() {
    return !host.isEmpty() && port > 0 && port <= PORT_MAX;
  }

  @Override
  public String toString() {
    return text;
  }

  private static String scheme(String text) {
    int colon = text.indexOf(':');
    if (colon == 0) {
      throw malformed(text, "missing protocol scheme");
    }
    for (int i = 0; i < colon; i++) {
      char c = text.charAt(i);
      if (!isLetter(c) && (i == 0 || !isAlphanumericOr("+-.", c))) {
        return "";
      }
    }
    return text.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT);
  }

  /** The beginning of {@code hostAndPort} that is the host, with its brackets. */
  private static String hostText(String url, String hostAndPort) {
    if (hostAndPort.lastIndexOf('[') > 0) {
      throw malformed(url, "invalid IP-literal");
    }
    if (!hostAndPort.startsWith("[")) {
      return before(hostAndPort, ':');
    }
    if (!hostAndPort.contains("]")) {
      throw malformed(url, "missing ']' in host");
    }
    return hostAndPort.substring(0, hostAndPort.lastIndexOf(']') + 1);
  }

  private static int port(String url, String afterHost) {
    if (afterHost.isEmpty()) {
      return NO_PORT;
    }
    long port = 0;
    for (int i = 0; i < afterHost.length(); i++) {
      char c = afterHost.charAt(i);
      if (i == 0 ? c != ':' : !isDigit(c)) {
        throw malformed(url, "invalid port " + GoText.quote(afterHost) + " after host");
      }
      port = i == 0 ? 0 : Math.min(Integer.MAX_VALUE, port * 10 + (c - '0'));
    }
    return (int) port;
  }

  private static String ipv6(String url, String inBrackets) {
    String literal = unbracketed(inBrackets);
    String address = before(literal, '%');
    String zone = literal.substring(address.length());
    if (!zone.isEmpty()) {
      boolean isEscaped = zone.startsWith(PERCENT) && !zone.equals(PERCENT);
      zone = "%" + unescape(url, zone.substring(isEscaped ? PERCENT.length() : 1));
    }
    if (IpAddresses.canonical(address + zone).isEmpty()) {
      throw malformed(url, "invalid host: " + GoText.quote(literal) + " is no IPv6 address");
    }
    if (!address.contains(":")) {
      throw malformed(url, "invalid IP-literal");
    }
    return address + zone;
  }

  /** Only the percent sign, and bytes that are not ASCII, may be escaped in a host. */
  private static String unescape(String url, String host) {
    byte[] bytes = host.getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    int at = 0;
    while (at < bytes.length) {
      char c = (char) (bytes[at] & 0xff);
      if (c == '%') {
        String escape =
            new String(bytes, at, Math.min(3, bytes.length - at), StandardCharsets.UTF_8);
        plain.write(escaped(url, escape));
        at += escape.length();
      } else if (c >= ASCII_END || isAlphanumericOr(HOST_MARKS, c)) {
        plain.write(c);
        at++;
      } else {
        throw malformed(
            url, "invalid character " + GoText.quote(String.valueOf(c)) + " in host name");
      }
    }
    return plain.toString(StandardCharsets.UTF_8);
  }

  private static int escaped(String url, String escape) {
    if (escape.length() == 3
        && HexFormat.isHexDigit(escape.charAt(1))
        && HexFormat.isHexDigit(escape.charAt(2))) {
      int value = HexFormat.fromHexDigits(escape, 1, 3);
      if (value >= ASCII_END || value == '%') {
        return value;
      }
    }
    throw malformed(url, "invalid URL escape " + GoText.quote(escape));
  }

  private static void checkUser(String url, String user) {
    for (int i = 0; i < user.length(); i++) {
      if (!isAlphanumericOr(USER_MARKS, user.charAt(i))) {
        throw malformed(url, "net/url: invalid userinfo");
      }
    }
  }

  private static String before(String text, char end) {
    int index = text.indexOf(end);
    return index < 0 ? text : text.substring(0, index);
  }

  private static boolean isAlphanumericOr(String marks, char c) {
    return isLetter(c) || isDigit(c) || marks.indexOf(c) >= 0;
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static Malformed malformed(String url, String reason) {
    return new Malformed("parse " + GoText.quote(url) + ": " + reason, reason);
  }

  private static Malformed unfit(String url, String reason) {
    return new Malformed(reason + ": " + url, reason);
  }
}
