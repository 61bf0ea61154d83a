package io.quorate.server.login;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import javax.crypto.KeyAgreement;

/**
 * Computes the public key of a private one, which Java offers for no kind of key. Files with a
 * private key need not contain the public one.
 */
final class PublicKeys {
  private PublicKeys() {}

  static PublicKey of(PrivateKey key) throws GeneralSecurityException {
    if (key instanceof RSAPrivateCrtKey rsa) {
      return KeyFactory.getInstance("RSA")
          .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
    }
    if (key instanceof ECPrivateKey ec) {
      return ofCurve(ec);
    }
    if (key instanceof EdECPrivateKey edwards) {
      return ofEdwards(edwards);
    }
    throw new InvalidKeyException("a private key of this type needs its public key");
  }

  /**
   * The public key is the base point times the private number. ECDH multiplies, but only returns x;
   * of the two points with this x, the one that verifies a signature is right.
   */
  private static PublicKey ofCurve(ECPrivateKey key) throws GeneralSecurityException {
    ECParameterSpec curve = key.getParams();
    KeyFactory keys = KeyFactory.getInstance("EC");
    KeyAgreement product = KeyAgreement.getInstance("ECDH");
    product.init(key);
    product.doPhase(keys.generatePublic(new ECPublicKeySpec(curve.getGenerator(), curve)), true);
    BigInteger x = new BigInteger(1, product.generateSecret());
    BigInteger p = ((ECFieldFp) curve.getCurve().getField()).getP();
    BigInteger square =
        x.pow(3).add(x.multiply(curve.getCurve().getA())).add(curve.getCurve().getB());
    // The square root modulo p, since p is 3 modulo 4 for all curves of JSON web tokens.
    BigInteger y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
    PublicKey even = keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), curve));
    return belongsTo(key, even)
        ? even
        : keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, p.subtract(y)), curve));
  }

  private static boolean belongsTo(PrivateKey key, PublicKey candidate)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(candidate);
    return signature.verify(signed);
  }

  /** An Edwards private key is 32 random bytes: a generator that gets these makes the same pair. */
  private static PublicKey ofEdwards(EdECPrivateKey key) throws GeneralSecurityException {
    byte[] secret =
        key.getBytes()
            .orElseThrow(() -> new InvalidKeyException("the private key is not readable"));
    KeyPairGenerator pairs = KeyPairGenerator.getInstance("EdDSA");
    pairs.initialize(
        key.getParams(),
        new SecureRandom() {
          private static final long serialVersionUID = 1;

          @Override
          public void nextBytes(byte[] bytes) {
            System.arraycopy(secret, 0, bytes, 0, bytes.length);
          }
        });
    return pairs.generateKeyPair().getPublic();
  }
}
