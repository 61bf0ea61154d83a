package io.quorate.net.x509;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.tls.TestAuthority;
import java.io.StringWriter;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.interfaces.RSAPrivateKey;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaMiscPEMGenerator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMEncryptorBuilder;
import org.bouncycastle.util.io.pem.PemObjectGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bouncy Castle encrypts the keys. */
@Tag("slow")
class EncryptedKeysTest {
  private static final Provider BC = new BouncyCastleProvider();
  private static final RSAPrivateKey KEY =
      (RSAPrivateKey) TestAuthority.keyPair("RSA").getPrivate();
  private static final String PASSWORD = "s3cret";

  private static String pem(PemObjectGenerator block) throws Exception {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter out = new JcaPEMWriter(text)) {
      out.writeObject(block);
    }
    return text.toString();
  }

  private static JceOpenSSLPKCS8EncryptorBuilder with(ASN1ObjectIdentifier cipher) {
    return new JceOpenSSLPKCS8EncryptorBuilder(cipher)
        .setProvider(BC)
        .setPassword(PASSWORD.toCharArray());
  }

  private static String pkcs8(JceOpenSSLPKCS8EncryptorBuilder encryption) throws Exception {
    return pem(new JcaPKCS8Generator(KEY, encryption.build()));
  }

  private static String older(String cipher) throws Exception {
    var encryption = new JcePEMEncryptorBuilder(cipher).setProvider(BC);
    return pem(new JcaMiscPEMGenerator(KEY, encryption.build(PASSWORD.toCharArray())));
  }

  private static PrivateKey read(String pem, String password) throws GeneralSecurityException {
    return Pem.key(pem, Optional.of(password.toCharArray()));
  }

  private static void assertNeedsItsPassword(String pem) throws GeneralSecurityException {
    assertThat(((RSAPrivateKey) read(pem, PASSWORD)).getPrivateExponent())
        .isEqualTo(KEY.getPrivateExponent());
    assertThatThrownBy(() -> read(pem, "other"))
        .hasMessage("tls: the password of the private key is wrong");
    assertThatThrownBy(() -> Pem.key(pem)).hasMessage("tls: the private key is encrypted");
  }

  @Test
  void readsPkcs8() throws Exception {
    for (var cipher :
        List.of(
            PKCS8Generator.AES_128_CBC,
            PKCS8Generator.AES_192_CBC,
            PKCS8Generator.AES_256_CBC,
            PKCS8Generator.DES3_CBC,
            PKCS8Generator.PBE_SHA1_3DES)) {
      assertNeedsItsPassword(pkcs8(with(cipher)));
    }
    for (var hash :
        List.of(
            PKCS8Generator.PRF_HMACSHA224,
            PKCS8Generator.PRF_HMACSHA256,
            PKCS8Generator.PRF_HMACSHA384,
            PKCS8Generator.PRF_HMACSHA512)) {
      assertNeedsItsPassword(pkcs8(with(PKCS8Generator.AES_256_CBC).setPRF(hash)));
    }
  }

  @Test
  void readsTheOlderFormatOfOpenSsl() throws Exception {
    for (String cipher :
        List.of("AES-128-CBC", "AES-192-CBC", "AES-256-CBC", "DES-EDE3-CBC", "DES-CBC")) {
      assertNeedsItsPassword(older(cipher));
    }
  }

  @Test
  void saysHowToConvertWhatItCannotRead() throws Exception {
    for (String pem :
        List.of(
            older("BF-CBC"),
            pkcs8(
                with(NISTObjectIdentifiers.id_aes256_CBC)
                    .setPRF(PKCS8Generator.PRF_HMACSHA3_256)))) {
      assertThatThrownBy(() -> read(pem, PASSWORD))
          .hasMessageContainingAll("is encrypted with an unsupported", "openssl pkcs8 -topk8");
    }
  }

  @Test
  void refusesDamagedParametersWithoutAnUncheckedException() throws Exception {
    var encryption = with(PKCS8Generator.AES_128_CBC).setIterationCount(2).build();
    byte[] der = new JcaPKCS8Generator(KEY, encryption).generate().getContent();
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 1_000; i++) {
      byte[] damaged = der.clone();
      damaged[random.nextInt(100)] = (byte) (random.nextBoolean() ? 0 : random.nextInt());
      try {
        EncryptedKeys.pkcs8(damaged, PASSWORD.toCharArray());
      } catch (GeneralSecurityException e) {
        refused++;
      }
    }
    assertThat(refused).isGreaterThan(500);
  }
}
