package io.quorate.net.x509;

import static io.quorate.net.x509.CertificateNames.lower;
import static io.quorate.net.x509.CertificateNames.quoted;

import io.quorate.base.Bytes;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names that a CA may certify (RFC 5280, section 4.2.1.10), as Go reads them: they bind the
 * alternative names of all certificates below the CA, but no subject, and a domain includes its
 * subdomains for every type of name.
 *
 * @param permitted a name must be within one of these subtrees, if there is any of its type
 * @param excluded a name must be within none of these
 * @param hasOtherTypes whether there are subtrees of types that are not checked
 */
record NameConstraints(
    CertificateNames permitted, CertificateNames excluded, boolean hasOtherTypes) {
  static final String OID = "2.5.29.30";

  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;
  private static final Pattern LABEL = Pattern.compile("[!-~]+");
  private static final Pattern URI_HOST =
      Pattern.compile("(?s)(?:[^:/?#]+:)?//(?:[^/?#]*@)?([^/?#:@%\\[]+)(?::\\d*)?(?:[/?#].*)?");

  /** The constraints of {@code certificate}, if it has any. */
  static Optional<NameConstraints> of(X509Certificate certificate)
      throws CertificateParsingException {
    Optional<Der> extension = Der.extension(certificate, OID);
    if (extension.isEmpty()) {
      return Optional.empty();
    }
    List<Der> permitted = new ArrayList<>();
    List<Der> excluded = new ArrayList<>();
    for (Der subtrees : extension.get().sequence(1)) {
      if (subtrees.tag() != Der.CONTEXT && subtrees.tag() != Der.CONTEXT + 1) {
        throw malformed();
      }
      for (Der subtree : subtrees.values()) {
        (subtrees.tag() == Der.CONTEXT ? permitted : excluded).add(subtree.sequence(1).get(0));
      }
    }
    if (permitted.isEmpty() && excluded.isEmpty()) {
      throw malformed();
    }
    CertificateNames in = subtrees(permitted);
    CertificateNames out = subtrees(excluded);
    return Optional.of(
        new NameConstraints(in, out, in.size() + out.size() < permitted.size() + excluded.size()));
  }

  /** The first of {@code names} that the CA may not certify, as a message shows it. */
  Optional<String> firstViolation(CertificateNames names) {
    List<String> refused = new ArrayList<>();
    for (Bytes address : names.addresses()) {
      if (!allowsAddress(address)) {
        InetAddress shown = CertificateNames.address(address).orElseThrow();
        refused.add("IP address " + shown.getHostAddress());
      }
    }
    for (String host : names.hosts()) {
      if (!allowsDomain(host, permitted.hosts(), excluded.hosts())) {
        refused.add("DNS name " + quoted(host));
      }
    }
    for (String uri : names.uris()) {
      if (!allowsUri(uri)) {
        refused.add("URI " + quoted(uri));
      }
    }
    for (String mailbox : names.mailboxes()) {
      if (!allowsMailbox(mailbox)) {
        refused.add("email address " + quoted(mailbox));
      }
    }
    return refused.stream().findFirst();
  }

  private static CertificateNames subtrees(List<Der> bases) throws CertificateParsingException {
    CertificateNames subtrees = CertificateNames.of(bases);
    List<String> domains = new ArrayList<>(subtrees.hosts());
    domains.addAll(subtrees.uris());
    subtrees.mailboxes().forEach(mailbox -> domains.add(domainOf(mailbox)));
    if (!domains.stream()
            .allMatch(each -> each.isEmpty() || isDomain(each.replaceFirst("^\\.", "")))
        || !subtrees.addresses().stream()
            .allMatch(range -> range.size() == 2 * IPV4_BYTES || range.size() == 2 * IPV6_BYTES)) {
      throw malformed();
    }
    return subtrees;
  }

  /** An IPv4 address that is mapped to IPv6 would be in no range of IPv4, so it is not allowed. */
  private boolean allowsAddress(Bytes address) {
    boolean isMapped =
        CertificateNames.address(address).orElseThrow().getAddress().length < address.size();
    return isMapped
        ? permitted.addresses().isEmpty() && excluded.addresses().isEmpty()
        : allows(address, permitted.addresses(), excluded.addresses(), NameConstraints::isInRange);
  }

  private boolean allowsUri(String uri) {
    Matcher host = URI_HOST.matcher(uri);
    return host.matches()
        && CertificateNames.address(host.group(1)).isEmpty()
        && allowsDomain(host.group(1), permitted.uris(), excluded.uris());
  }

  private boolean allowsMailbox(String mailbox) {
    return mailbox.indexOf('@') > 0
        && isDomain(domainOf(mailbox))
        && allows(mailbox, permitted.mailboxes(), excluded.mailboxes(), NameConstraints::isMailOf);
  }

  /** A wildcard is not allowed if it matches an excluded name. */
  private static boolean allowsDomain(String name, List<String> permitted, List<String> excluded) {
    return isDomain(name)
        && allows(name, permitted, excluded, NameConstraints::isInDomain)
        && !(name.startsWith("*")
            && excluded.stream().anyMatch(other -> parent(other).equals(parent(name))));
  }

  private static <T> boolean allows(
      T name, List<T> permitted, List<T> excluded, BiPredicate<T, T> isWithin) {
    return (permitted.isEmpty() || permitted.stream().anyMatch(tree -> isWithin.test(name, tree)))
        && excluded.stream().noneMatch(tree -> isWithin.test(name, tree));
  }

  private static boolean isInRange(Bytes address, Bytes range) {
    int size = address.size();
    boolean isWithin = range.size() == 2 * size;
    for (int i = 0; isWithin && i < size; i++) {
      isWithin = ((address.at(i) ^ range.at(i)) & range.at(size + i)) == 0;
    }
    return isWithin;
  }

  /** A domain with a leading dot has only its subdomains, and the empty one has all. */
  private static boolean isInDomain(String name, String domain) {
    return domain.isEmpty()
        || name.equalsIgnoreCase(domain)
        || lower(name).endsWith(lower(domain.startsWith(".") ? domain : "." + domain));
  }

  private static boolean isMailOf(String mailbox, String subtree) {
    return subtree.contains("@")
        ? localPart(mailbox).equals(localPart(subtree))
            && domainOf(mailbox).equalsIgnoreCase(domainOf(subtree))
        : isInDomain(domainOf(mailbox), subtree);
  }

  /** Without quoting, which does not make it another mailbox. */
  private static String localPart(String mailbox) {
    return mailbox.substring(0, mailbox.lastIndexOf('@')).replaceAll("[\"\\\\]", "");
  }

  private static String domainOf(String mailbox) {
    return mailbox.substring(mailbox.lastIndexOf('@') + 1);
  }

  private static String parent(String name) {
    return lower(name.substring(Math.max(0, name.indexOf('.'))));
  }

  private static boolean isDomain(String name) {
    return Arrays.stream(name.split("\\.", -1)).allMatch(LABEL.asMatchPredicate());
  }

  private static CertificateParsingException malformed() {
    return new CertificateParsingException("invalid name constraints");
  }
}
