package io.quorate.net.x509;

import io.quorate.base.Bytes;
import io.quorate.base.IpAddresses;
import io.quorate.base.LogSanitizer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The subject alternative names of a certificate, or the subtrees of a name constraint, which have
 * the same form (RFC 5280, section 4.2.1.6). Only the four types that Go knows are kept. As there,
 * the common name is never matched with a host, and a wildcard only matches the whole first label.
 *
 * @param hosts the DNS names, which may contain wildcards
 * @param addresses the IP addresses; in a constraint each is followed by its mask
 * @param uris the URIs; in a constraint their domains
 * @param mailboxes the email addresses; in a constraint also their domains
 */
public record CertificateNames(
    List<String> hosts, List<Bytes> addresses, List<String> uris, List<String> mailboxes) {
  static final String OID = "2.5.29.17";

  private static final int MAILBOX = 0x81;
  private static final int HOST = 0x82;
  private static final int URI = 0x86;
  private static final int ADDRESS = 0x87;
  private static final int UTF8_STRING = 0x0c;
  private static final int NUMERIC_STRING = 0x12;
  private static final int PRINTABLE_STRING = 0x13;
  private static final int IA5_STRING = 0x16;
  private static final int T61_STRING = 0x14;
  private static final int BMP_STRING = 0x1e;

  /** The subject follows the serial number, the algorithm, the issuer and the validity. */
  private static final int SUBJECT_FIELD = 4;

  private static final byte[] COMMON_NAME = {0x55, 0x04, 0x03};
  private static final Pattern LABEL = Pattern.compile("[a-z0-9_][a-z0-9_-]*");

  /** The subject alternative names of {@code certificate}. */
  public static CertificateNames of(X509Certificate certificate)
      throws CertificateParsingException {
    Optional<Der> extension = Der.extension(certificate, OID);
    CertificateNames names = of(extension.isEmpty() ? List.of() : extension.get().sequence(0));
    if (names.ipAddresses().size() < names.addresses.size()) {
      throw new CertificateParsingException("an IP address has neither 4 nor 16 bytes");
    }
    return names;
  }

  static CertificateNames of(List<Der> names) throws CertificateParsingException {
    return new CertificateNames(
        texts(names, HOST),
        names.stream()
            .filter(name -> name.tag() == ADDRESS)
            .map(name -> Bytes.wrap(name.content()))
            .toList(),
        texts(names, URI),
        texts(names, MAILBOX));
  }

  /**
   * The common name: the last one if there are several, empty if there is none. It is read from the
   * signed bytes, since the JDK's principal sorts the attributes of a set.
   *
   * @throws CertificateException if a common name is no string that Go accepts
   */
  public static String commonName(X509Certificate certificate) throws CertificateException {
    List<Der> fields = Der.parse(certificate.getTBSCertificate()).sequence(SUBJECT_FIELD + 2);
    boolean hasVersion = fields.get(0).tag() == Der.CONTEXT;
    String common = "";
    for (Der set : fields.get(hasVersion ? SUBJECT_FIELD + 1 : SUBJECT_FIELD).sequence(0)) {
      for (Der attribute : set.values()) {
        List<Der> typeAndValue = attribute.sequence(2);
        if (Arrays.equals(typeAndValue.get(0).content(), COMMON_NAME)) {
          common = string(typeAndValue.get(1));
        }
      }
    }
    return common;
  }

  /** Parses {@code host} as an IP address; empty if it is a name. Does no lookup. */
  public static Optional<InetAddress> address(String host) {
    boolean isBracketed = host.startsWith("[") && host.endsWith("]") && host.contains(":");
    String bare = isBracketed ? host.substring(1, host.length() - 1) : host;
    try {
      return IpAddresses.canonical(bare).isEmpty()
          ? Optional.empty()
          : Optional.of(InetAddress.getByName(bare.contains(":") ? "[" + bare + "]" : bare));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  /** The IP addresses; one that is mapped to IPv6 is an IPv4 address. */
  public List<InetAddress> ipAddresses() {
    return addresses.stream().flatMap(bytes -> address(bytes).stream()).toList();
  }

  /** The IP addresses and the DNS names, as text. */
  public List<String> addressesAndHosts() {
    List<String> all = new ArrayList<>();
    ipAddresses().forEach(address -> all.add(address.getHostAddress()));
    all.addAll(hosts);
    return all;
  }

  /** Whether the certificate is valid for {@code host}, a name or an address. */
  public boolean isFor(String host) {
    Optional<InetAddress> address = address(host);
    return address.isPresent()
        ? ipAddresses().contains(address.get())
        : hosts.stream().anyMatch(pattern -> matches(lower(pattern), lower(host)));
  }

  /** Refuses a certificate that is not valid for {@code host}. */
  void check(String host) throws CertificateException {
    if (!isFor(host)) {
      String names = LogSanitizer.sanitize(String.join(", ", addressesAndHosts()));
      throw new CertificateException(
          names.isEmpty()
              ? "certificate is not valid for any names, but wanted to match " + host
              : "certificate is valid for " + names + ", not " + host);
    }
  }

  int size() {
    return hosts.size() + addresses.size() + uris.size() + mailboxes.size();
  }

  static Optional<InetAddress> address(Bytes bytes) {
    try {
      return Optional.of(InetAddress.getByAddress(bytes.toArray()));
    } catch (UnknownHostException otherLength) {
      return Optional.empty();
    }
  }

  /** {@code text} from a certificate, as a message shows it. */
  static String quoted(String text) {
    return '"' + LogSanitizer.sanitize(text) + '"';
  }

  static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static List<String> texts(List<Der> names, int tag) throws CertificateParsingException {
    List<String> texts =
        names.stream()
            .filter(name -> name.tag() == tag)
            .map(name -> name.text(StandardCharsets.ISO_8859_1))
            .toList();
    if (!texts.stream().allMatch(StandardCharsets.US_ASCII.newEncoder()::canEncode)) {
      throw new CertificateParsingException("a name is not ASCII");
    }
    return texts;
  }

  private static String string(Der value) throws CertificateParsingException {
    Charset charset =
        switch (value.tag()) {
          case UTF8_STRING -> StandardCharsets.UTF_8;
          case NUMERIC_STRING, PRINTABLE_STRING, IA5_STRING -> StandardCharsets.US_ASCII;
          case T61_STRING -> StandardCharsets.ISO_8859_1;
          case BMP_STRING -> StandardCharsets.UTF_16BE;
          default ->
              throw new CertificateParsingException(
                  "the common name has the unsupported string type " + value.tag());
        };
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(value.content())).toString();
      boolean isTerminated = value.tag() == BMP_STRING && text.endsWith("\0");
      return isTerminated ? text.substring(0, text.length() - 1) : text;
    } catch (CharacterCodingException e) {
      throw new CertificateParsingException("the common name is not " + charset, e);
    }
  }

  /** What is no valid host name only matches the same text. */
  private static boolean matches(String pattern, String host) {
    String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    if (!Arrays.stream(name.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())) {
      return !name.isEmpty() && pattern.equals(host);
    }
    int dot = name.indexOf('.');
    return pattern.equals(name)
        || pattern.equals(host)
        || (dot > 0 && pattern.equals("*" + name.substring(dot)));
  }
}
