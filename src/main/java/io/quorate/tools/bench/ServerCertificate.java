package io.quorate.tools.bench;

import io.quorate.client.wire.TlsFiles;
import io.quorate.client.wire.TlsSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The certificate that all members and clients of a run present and trust. Its key is the usual one
 * of clusters that kubeadm creates: RSA with 2,048 bits.
 *
 * @param certificate the certificate, PEM
 * @param key its key, PEM
 */
record ServerCertificate(Path certificate, Path key) {
  private static final int KEY_BITS = 2_048;
  private static final Duration VALID = Duration.ofDays(2);
  private static final int PEM_COLUMNS = 64;

  /** Creates a certificate for {@code host}, an IP address, in {@code folder}. */
  static ServerCertificate create(Path folder, String host) throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(KEY_BITS);
      KeyPair pair = generator.generateKeyPair();
      ServerCertificate files =
          new ServerCertificate(folder.resolve("cert.pem"), folder.resolve("key.pem"));
      Files.writeString(files.key(), pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
      Files.writeString(files.certificate(), pem("CERTIFICATE", signed(pair, host)));
      return files;
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot create a certificate: " + e.getMessage(), e);
    }
  }

  private static byte[] signed(KeyPair pair, String host)
      throws IOException, OperatorCreationException {
    X500Name name = new X500Name("CN=quorate bench");
    Instant now = Instant.now();
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.ONE,
            Date.from(now.minus(VALID)),
            Date.from(now.plus(VALID)),
            name,
            pair.getPublic());
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    builder
        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
        .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
        .addExtension(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(new GeneralName(GeneralName.iPAddress, host)));
    return builder
        .build(new JcaContentSignerBuilder("SHA256withRSA").build(pair.getPrivate()))
        .getEncoded();
  }

  private static String pem(String label, byte[] content) {
    Base64.Encoder lines = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'});
    String body = lines.encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }

  /** Returns the flags of a member for mutual TLS with clients and members. */
  List<String> memberFlags() {
    List<String> flags = new ArrayList<>();
    for (String side : List.of("--", "--peer-")) {
      flags.add(side + "cert-file=" + certificate);
      flags.add(side + "key-file=" + key);
      flags.add(side + "trusted-ca-file=" + certificate);
      flags.add(side + "client-cert-auth");
    }
    return flags;
  }

  /** Returns the flags of a tool. */
  List<String> clientFlags() {
    return List.of("--cacert=" + certificate, "--cert=" + certificate, "--key=" + key);
  }

  /** Returns the settings of a client. */
  TlsSettings clientSettings() {
    return new TlsFiles(
            Optional.of(certificate),
            Optional.of(new TlsFiles.Identity(certificate, key)),
            Optional.empty(),
            true)
        .settings();
  }
}
