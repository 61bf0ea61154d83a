package io.quorate.net.x509;

import static io.quorate.net.x509.ParsedCertificate.refusal;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The search for one valid chain from a leaf to a trusted certificate, by the rules of Go's {@code
 * crypto/x509}. The JDK's PKIX decides differently: it checks neither the dates nor the constraints
 * of the trusted certificate, nor the extended usage of a CA, and accepts SHA-1. So it only decides
 * about certificate policies, and checks the signatures.
 *
 * <p>The other certificates that are shown may come in any order, and need not be used. If a CA is
 * renewed or cross-signed, each of its certificates is tried. The key usage of the leaf does not
 * count.
 */
final class ChainSearch {
  /** The most signatures that are checked for one leaf, as in Go. It also bounds the depth. */
  static final int SIGNATURES_MAX = 100;

  private final List<X509Certificate> trusted;
  private final List<X509Certificate> intermediates;
  private final Usage usage;
  private final Instant now;
  private int signatures;

  /** Why the first CA was of no use, unless it has just not signed the certificate. */
  private @Nullable CertificateException obstacle;

  private ChainSearch(
      List<X509Certificate> trusted,
      List<X509Certificate> intermediates,
      Usage usage,
      Instant now) {
    this.trusted = trusted;
    this.intermediates = intermediates;
    this.usage = usage;
    this.now = now;
  }

  /**
   * Verifies the certificates that the other side has shown, its own one first.
   *
   * @throws CertificateException if there is no valid chain; the message is one line
   */
  static void verify(List<X509Certificate> shown, TrustedCas cas, Usage usage, Instant now)
      throws CertificateException {
    for (X509Certificate each : shown) {
      if (Signatures.isTooLarge(ParsedCertificate.of(each).x509().getPublicKey())) {
        throw refusal(each, "has an RSA key that is too large");
      }
    }
    ParsedCertificate leaf = ParsedCertificate.of(shown.get(0));
    ParsedCertificate.checkKey(leaf.x509());
    leaf.checkValid(usage, now);
    ChainSearch search = new ChainSearch(cas.all(), shown.subList(1, shown.size()), usage, now);
    if (!cas.all().contains(leaf.x509()) && !search.completes(List.of(leaf))) {
      throw refusal(leaf.x509(), search.failure());
    }
  }

  private String failure() {
    if (signatures > SIGNATURES_MAX) {
      return "has no valid chain within " + SIGNATURES_MAX + " signatures";
    }
    return obstacle == null
        ? "is signed by an unknown authority"
        : "has no valid chain: " + obstacle.getMessage();
  }

  /** Whether {@code chain}, which begins with the leaf, can be continued to a trusted CA. */
  private boolean completes(List<ParsedCertificate> chain) {
    return trusted.stream().anyMatch(ca -> completesBy(chain, ca, true))
        || intermediates.stream().anyMatch(ca -> completesBy(chain, ca, false));
  }

  private boolean completesBy(List<ParsedCertificate> chain, X509Certificate ca, boolean isLast) {
    X509Certificate child = chain.get(chain.size() - 1).x509();
    if (!Arrays.equals(
            child.getIssuerX500Principal().getEncoded(), ca.getSubjectX500Principal().getEncoded())
        || ++signatures > SIGNATURES_MAX
        || chain.stream().anyMatch(each -> isSameParty(each.x509(), ca))) {
      return false;
    }
    try {
      // Before the signature, whose check may be expensive with other keys and algorithms.
      ParsedCertificate.checkKey(ca);
      if (!Signatures.hasAcceptedAlgorithm(child)) {
        throw refusal(child, "is signed with the insecure algorithm " + child.getSigAlgName());
      }
      if (!Signatures.isSigned(child, ca.getPublicKey())) {
        return false;
      }
      ParsedCertificate issuer = ParsedCertificate.of(ca);
      issuer.checkValid(usage, now);
      issuer.checkIssuerOf(chain, isLast);
      List<ParsedCertificate> longer = new ArrayList<>(chain);
      longer.add(issuer);
      if (!isLast) {
        return completes(longer);
      }
      // Only now, since anybody can sign thousands of names and constraints to be compared.
      for (int i = 1; i < longer.size(); i++) {
        longer.get(i).checkNamesOf(longer.subList(0, i));
      }
      checkPolicies(chain, ca);
      return true;
    } catch (CertificateException e) {
      obstacle = obstacle == null ? e : obstacle;
      return false;
    }
  }

  /** A chain has no two certificates with the same names and the same key. */
  private static boolean isSameParty(X509Certificate one, X509Certificate other) {
    return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
        && Arrays.equals(one.getPublicKey().getEncoded(), other.getPublicKey().getEncoded())
        && Arrays.equals(
            one.getExtensionValue(CertificateNames.OID),
            other.getExtensionValue(CertificateNames.OID));
  }

  private void checkPolicies(List<ParsedCertificate> chain, X509Certificate root)
      throws CertificateException {
    if (chain.stream().noneMatch(ParsedCertificate::restrictsPolicies)) {
      return;
    }
    List<X509Certificate> path = chain.stream().map(ParsedCertificate::x509).toList();
    try {
      PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
      parameters.setRevocationEnabled(false);
      parameters.setPolicyQualifiersRejected(false);
      parameters.setDate(Date.from(now));
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
    } catch (GeneralSecurityException e) {
      throw new CertificateException("its policy constraints are not met: " + e.getMessage(), e);
    }
  }
}
