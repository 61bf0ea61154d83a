package io.quorate.net.x509;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A certificate with the extensions that decide about a chain, and the rules for a single one. The
 * JDK treats a malformed extension as absent unless it is critical; here it is a refusal.
 *
 * @param x509 the certificate
 * @param names its subject alternative names
 * @param constraints its name constraints
 * @param usages the OIDs of its extended key usages
 */
record ParsedCertificate(
    X509Certificate x509,
    CertificateNames names,
    Optional<NameConstraints> constraints,
    List<String> usages) {
  private static final String KEY_USAGE = "2.5.29.15";
  private static final String BASIC_CONSTRAINTS = "2.5.29.19";
  private static final String EXTENDED_USAGE = "2.5.29.37";
  private static final String POLICY_MAPPINGS = "2.5.29.33";
  private static final String POLICY_CONSTRAINTS = "2.5.29.36";
  private static final int KEY_CERT_SIGN = 5;

  /** The extensions that may be critical, beside the two with names. */
  private static final Set<String> KNOWN =
      Set.of(
          KEY_USAGE,
          BASIC_CONSTRAINTS,
          EXTENDED_USAGE,
          POLICY_MAPPINGS,
          POLICY_CONSTRAINTS,
          "2.5.29.31", // CRL distribution points
          "2.5.29.32", // certificate policies
          "2.5.29.54"); // inhibit anyPolicy

  static ParsedCertificate of(X509Certificate x509) throws CertificateException {
    try {
      if (x509.getSerialNumber().signum() < 0) {
        throw new CertificateParsingException("negative serial number");
      }
      CertificateNames.commonName(x509); // a login needs it after the handshake
      List<String> usages = x509.getExtendedKeyUsage();
      if ((usages == null && has(x509, EXTENDED_USAGE))
          || (x509.getKeyUsage() == null && has(x509, KEY_USAGE))) {
        throw new CertificateParsingException("invalid key usage");
      }
      return new ParsedCertificate(
          x509,
          CertificateNames.of(x509),
          NameConstraints.of(x509),
          Objects.requireNonNullElse(usages, List.of()));
    } catch (CertificateParsingException e) {
      throw refusal(x509, "is malformed: " + e.getMessage());
    }
  }

  /** The refusal of {@code x509}; {@code why} completes the sentence. */
  static CertificateException refusal(X509Certificate x509, String why) {
    String subject = CertificateNames.quoted(x509.getSubjectX500Principal().getName());
    return new CertificateException("certificate of " + subject + " " + why);
  }

  /** Refuses a key that may sign neither a certificate nor a handshake. */
  static void checkKey(X509Certificate x509) throws CertificateException {
    if (!Signatures.isAccepted(x509.getPublicKey())) {
      throw refusal(x509, "has a key that is not RSA of at least 1024 bits, ECDSA or Ed25519");
    }
  }

  /** Checks what every certificate of a chain needs, also the trusted one. */
  void checkValid(Usage usage, Instant now) throws CertificateException {
    Instant begin = x509.getNotBefore().toInstant();
    Instant end = x509.getNotAfter().toInstant();
    if (now.isBefore(begin)) {
      throw refusal(x509, "is not valid before " + begin);
    }
    if (now.isAfter(end)) {
      throw refusal(x509, "expired at " + end);
    }
    for (String oid :
        Objects.requireNonNullElse(x509.getCriticalExtensionOIDs(), Set.<String>of())) {
      if (!understands(oid)) {
        throw refusal(x509, "has the unhandled critical extension " + oid);
      }
    }
    if (!usage.isPermittedBy(usages)) {
      throw refusal(x509, "lacks the extended key usage " + usage.text());
    }
  }

  /**
   * Checks that it may be the CA above {@code below}, which begins with the leaf.
   *
   * @param isTrusted whether it ends the chain; then it may be of a version without extensions
   */
  void checkIssuerOf(List<ParsedCertificate> below, boolean isTrusted) throws CertificateException {
    int intermediatesMax =
        isTrusted && x509.getVersion() < 3 ? Integer.MAX_VALUE : x509.getBasicConstraints();
    if (intermediatesMax < 0) {
      throw refusal(x509, "is not a CA according to its basic constraints");
    }
    if (below.size() - 1 > intermediatesMax) {
      throw refusal(x509, "allows at most " + intermediatesMax + " intermediate CAs");
    }
    if (!maySignCertificates()) {
      throw refusal(x509, "lacks the key usage keyCertSign");
    }
  }

  /** Checks the names of the certificates {@code below} it against its name constraints. */
  void checkNamesOf(List<ParsedCertificate> below) throws CertificateException {
    for (ParsedCertificate each : below) {
      Optional<String> name = constraints.flatMap(own -> own.firstViolation(each.names));
      if (name.isPresent()) {
        throw refusal(x509, "has name constraints that do not allow the " + name.get());
      }
    }
  }

  /** Whether it can make a chain invalid because of certificate policies. */
  boolean restrictsPolicies() {
    return has(x509, POLICY_CONSTRAINTS) || has(x509, POLICY_MAPPINGS);
  }

  private boolean understands(String oid) {
    return switch (oid) {
      case CertificateNames.OID -> names.size() > 0;
      case NameConstraints.OID -> constraints.filter(own -> !own.hasOtherTypes()).isPresent();
      default -> KNOWN.contains(oid);
    };
  }

  /** Without any key usage, all are permitted. */
  private boolean maySignCertificates() {
    boolean[] bits = x509.getKeyUsage();
    boolean hasAny = false;
    for (int i = 0; bits != null && i < bits.length; i++) {
      hasAny |= bits[i];
    }
    return bits == null || !hasAny || bits[KEY_CERT_SIGN];
  }

  private static boolean has(X509Certificate x509, String oid) {
    return x509.getExtensionValue(oid) != null;
  }
}
