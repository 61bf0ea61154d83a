package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.x509.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads keys in all formats of OpenSSL. Error messages were recorded from etcd 3.7.3. */
class PemTest {
  /** Created once, since generating an RSA key is slow. */
  @TempDir static Path keys;

  @TempDir Path dir;

  @BeforeAll
  static void make() throws Exception {
    TestAuthority authority = new TestAuthority("ca");
    for (String name : List.of("rsa", "ec", "ed")) {
      KeyPair pair =
          TestAuthority.keyPair(
              switch (name) {
                case "rsa" -> "RSA";
                case "ec" -> "EC";
                default -> "Ed25519";
              });
      byte[] certificate = authority.certificate(TestAuthority.Subject.of(name), pair);
      Files.writeString(keys.resolve(name + ".pem"), Pem.encode("CERTIFICATE", certificate));
      byte[] pkcs8 = pair.getPrivate().getEncoded();
      write(name + "-pkcs8.key", "PRIVATE KEY", pkcs8);
      // PKCS#8 wraps the key in the format of its algorithm.
      PrivateKeyInfo info = PrivateKeyInfo.getInstance(pkcs8);
      byte[] own = info.getPrivateKey().getOctets();
      if (name.equals("rsa")) {
        write("rsa-pkcs1.key", "RSA PRIVATE KEY", own);
        write("rsa-pkcs8-encrypted.key", "ENCRYPTED PRIVATE KEY", own);
        Files.writeString(
            keys.resolve("rsa-pkcs1-encrypted.key"),
            Pem.encode("RSA PRIVATE KEY", own)
                .replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n"));
      } else if (name.equals("ec")) {
        write("ec-sec1.key", "EC PRIVATE KEY", sec1(info));
      }
    }
  }

  /** Adds the curve, which SEC1 keys omit inside PKCS#8. */
  private static byte[] sec1(PrivateKeyInfo info) throws IOException {
    BigInteger key = ECPrivateKey.getInstance(info.parsePrivateKey()).getKey();
    ASN1Encodable curve = info.getPrivateKeyAlgorithm().getParameters();
    return new ECPrivateKey(256, key, curve).getEncoded();
  }

  private static void write(String name, String type, byte[] der) throws IOException {
    Files.writeString(keys.resolve(name), Pem.encode(type, der));
  }

  private static TlsContext open(Path certificate, Path key) throws IOException {
    return TlsContext.open(
        new TlsContext.Settings(
            Optional.of(new TlsContext.KeyFiles(certificate, key)),
            Optional.empty(),
            TlsContext.TrustPolicy.JDK_CAS,
            TlsContext.Protocol.DEFAULT));
  }

  @ParameterizedTest
  @CsvSource({
    "rsa.pem, rsa-pkcs8.key, RSA",
    "rsa.pem, rsa-pkcs1.key, RSA",
    "ec.pem, ec-sec1.key, EC",
    "ed.pem, ed-pkcs8.key, EdDSA"
  })
  void readsKeysInAllFormats(String certificate, String key, String algorithm) throws Exception {
    assertThat(open(keys.resolve(certificate), keys.resolve(key)).canListen()).isTrue();
    assertThat(Pem.key(Files.readString(keys.resolve(key))).getAlgorithm()).isEqualTo(algorithm);
  }

  /** Talos, for one, labels PKCS#8 with the name of the algorithm. */
  @ParameterizedTest
  @ValueSource(strings = {"rsa-pkcs8", "rsa-pkcs1", "ec-pkcs8", "ec-sec1", "ed-pkcs8"})
  void readsAPrivateKeyByItsContentUnderEveryLabel(String name) throws Exception {
    String text = Files.readString(keys.resolve(name + ".key"));
    for (String label : List.of("", "RSA ", "EC ", "ED25519 ")) {
      Path key = dir.resolve("relabelled.key");
      Files.writeString(key, text.replaceAll("(BEGIN|END) .*PRIVATE", "$1 " + label + "PRIVATE"));
      assertThat(open(keys.resolve(name.split("-")[0] + ".pem"), key).canListen()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUBLIC KEY", "RSA PUBLIC KEY", "CERTIFICATE"})
  void readsAPublicKeyByItsContentUnderEveryLabel(String label) throws Exception {
    X509Certificate certificate = Pem.chain(Files.readString(keys.resolve("rsa.pem"))).get(0);
    byte[] x509 = certificate.getPublicKey().getEncoded();
    byte[] pkcs1 = SubjectPublicKeyInfo.getInstance(x509).getPublicKeyData().getBytes();
    for (byte[] der : List.of(x509, pkcs1, certificate.getEncoded())) {
      assertThat(Pem.publicKey(Pem.encode(label, der))).isEqualTo(certificate.getPublicKey());
    }
  }

  @Test
  void skipsBlocksThatAreCutOffOrCommentedOut() throws Exception {
    String ec = Files.readString(keys.resolve("ec.pem"));
    String rsa = Files.readString(keys.resolve("rsa.pem")).replace("\n", " \r\n");
    assertThat(Pem.certificates("#" + ec + ec.substring(0, 100) + "\n" + rsa))
        .extracting(c -> c.getSubjectX500Principal().getName())
        .containsExactly("CN=rsa");
  }

  @Test
  void pkcs1AndPkcs8GiveTheSameKey() throws Exception {
    assertThat(Pem.key(Files.readString(keys.resolve("rsa-pkcs1.key"))))
        .isEqualTo(Pem.key(Files.readString(keys.resolve("rsa-pkcs8.key"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "rsa.pem | ec-sec1.key | tls: private key does not match public key",
        "ec.pem | rsa-pkcs1.key | tls: private key does not match public key",
        "rsa-pkcs1.key | rsa.pem | tls: failed to find certificate PEM data in certificate input,"
            + " but did find a private key; PEM inputs may have been switched",
        "rsa.pem | rsa.pem | tls: found a certificate rather than a key in the PEM for the private"
            + " key",
        "rsa.pem | none | open KEYS/none: no such file or directory",
        "none | rsa-pkcs1.key | open KEYS/none: no such file or directory",
        "rsa.pem | rsa-pkcs1-encrypted.key | tls: the private key is encrypted",
        "rsa.pem | rsa-pkcs8-encrypted.key | tls: the private key is encrypted"
      })
  void refusesInTheWordsOfEtcd(String certificate, String key, String message) {
    assertThatThrownBy(() -> open(keys.resolve(certificate), keys.resolve(key)))
        .isInstanceOf(IOException.class)
        .hasMessage(message.replace("KEYS", keys.toString()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "-----BEGIN CERTIFICATE-----", "-----BEGIN X-----\nAAAA"})
  void refusesInputWithoutPem(String text) throws IOException {
    Path file = Files.writeString(dir.resolve("x"), text);
    assertThatThrownBy(() -> open(file, keys.resolve("rsa-pkcs1.key")))
        .hasMessage("tls: failed to find any PEM data in certificate input");
    assertThatThrownBy(() -> open(keys.resolve("rsa.pem"), file))
        .hasMessage("tls: failed to find any PEM data in key input");
  }

  @Test
  void refusesTruncatedKeys() throws Exception {
    for (String name : List.of("rsa-pkcs8.key", "rsa-pkcs1.key", "ec-sec1.key", "ed-pkcs8.key")) {
      String[] lines = Files.readString(keys.resolve(name)).split("\n", -1);
      int begin = List.of(lines).lastIndexOf(lines[lines.length - 2].replace("END", "BEGIN"));
      for (int keep = 1; keep < lines[begin + 1].length(); keep += 7) {
        String cut =
            lines[begin]
                + "\n"
                + lines[begin + 1].substring(0, keep)
                + "\n"
                + lines[lines.length - 2];
        assertThatThrownBy(() -> Pem.key(cut)).isInstanceOf(GeneralSecurityException.class);
      }
    }
  }

  @Test
  void aChainKeepsItsOrder() throws Exception {
    String both =
        Files.readString(keys.resolve("ec.pem")) + Files.readString(keys.resolve("rsa.pem"));
    List<X509Certificate> chain = Pem.chain("text before\n" + both);
    assertThat(chain)
        .extracting(c -> c.getSubjectX500Principal().getName())
        .containsExactly("CN=ec", "CN=rsa");
  }

  @Test
  void writesWhatItReads() throws Exception {
    KeyPair pair = SelfSignedCertificate.newKeyPair();
    String text = Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded());
    assertThat(text.lines()).allMatch(line -> line.length() <= 64);
    assertThat(Pem.key(text)).isEqualTo(pair.getPrivate());
  }
}
