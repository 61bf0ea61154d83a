package io.quorate.server.login;

import io.quorate.net.x509.Pem;
import io.quorate.node.config.StartException;
import io.quorate.server.config.LoginSettings.Tokens;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.Map;
import java.util.Optional;
import org.jose4j.keys.HmacKey;
import org.jspecify.annotations.Nullable;

/**
 * The keys of JSON web tokens.
 *
 * @param method the algorithm of the signature, as in RFC 7518
 * @param signing signs tokens; null if this member only verifies them
 * @param verifying verifies tokens
 */
record JwtKeys(String method, @Nullable Key signing, Key verifying) {
  private static final String SECRET = "HMAC";

  /** The kind of key that each family of methods needs, by the name that Java has for it. */
  private static final Map<String, String> KINDS =
      Map.of("HS", SECRET, "RS", "RSA", "PS", "RSA", "ES", "EC");

  /**
   * Reads the keys.
   *
   * @throws StartException if there is none, or if one does not fit the method
   */
  static JwtKeys read(Tokens.Signed settings) throws StartException {
    String kind = kind(settings.method());
    try {
      byte[] secret = read(settings.privateKey());
      byte[] known = read(settings.publicKey());
      if (secret.length == 0 && (known.length == 0 || kind.equals(SECRET))) {
        throw refusal("missing key data");
      }
      return kind.equals(SECRET)
          ? new JwtKeys(settings.method(), new HmacKey(secret), new HmacKey(secret))
          : ofPair(settings.method(), kind, pem(secret), pem(known));
    } catch (IOException e) {
      throw refusal("cannot read the key: " + e);
    } catch (GeneralSecurityException e) {
      throw refusal(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Whether the library must check that the key fits the method. Each ES method has a curve of its
   * own. Other keys may have any length, as in etcd.
   */
  boolean isCurve() {
    return method.startsWith("ES");
  }

  private static String kind(String method) throws StartException {
    if (method.equals("EdDSA")) {
      return method;
    }
    if (!method.matches("(HS|RS|PS|ES)(256|384|512)")) {
      throw refusal("invalid auth signature method: " + method);
    }
    return KINDS.getOrDefault(method.substring(0, 2), "");
  }

  private static byte[] read(Optional<Path> file) throws IOException {
    return file.isEmpty() ? new byte[0] : Files.readAllBytes(file.get());
  }

  private static String pem(byte[] file) {
    return new String(file, StandardCharsets.ISO_8859_1);
  }

  private static JwtKeys ofPair(String method, String kind, String secret, String known)
      throws GeneralSecurityException {
    if (secret.isEmpty()) {
      return new JwtKeys(method, null, checked(kind, Pem.publicKey(known)));
    }
    PrivateKey signing = checked(kind, Pem.key(secret));
    PublicKey verifying = known.isEmpty() ? PublicKeys.of(signing) : Pem.publicKey(known);
    return new JwtKeys(method, signing, checked(kind, verifying));
  }

  private static <K extends Key> K checked(String kind, K key) throws InvalidKeyException {
    if (!key.getAlgorithm().equals(kind)) {
      throw new InvalidKeyException("key is not a valid " + kind + " key");
    }
    return key;
  }

  static StartException refusal(String why) {
    return new StartException("auth: " + why);
  }
}
