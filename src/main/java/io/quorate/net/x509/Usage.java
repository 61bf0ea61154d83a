package io.quorate.net.x509;

import java.util.List;

/** The extended key usage that a side of a handshake needs (RFC 5280, section 4.2.1.12). */
enum Usage {
  SERVER("serverAuth", "1.3.6.1.5.5.7.3.1"),
  CLIENT("clientAuth", "1.3.6.1.5.5.7.3.2");

  private static final String ANY = "2.5.29.37.0";

  private final String text;
  private final String oid;

  Usage(String text, String oid) {
    this.text = text;
    this.oid = oid;
  }

  /** Whether a certificate with the extended usages {@code oids} permits this one. */
  boolean isPermittedBy(List<String> oids) {
    return oids.isEmpty() || oids.contains(oid) || oids.contains(ANY);
  }

  /** Its name in OpenSSL. */
  String text() {
    return text;
  }
}
