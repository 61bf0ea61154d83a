package io.quorate.server.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthInfo;
import io.quorate.node.config.StartException;
import io.quorate.server.config.LoginSettings.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON web tokens of each kind. */
@Tag("slow")
class JwtTokensTest {
  private static final AuthInfo ALICE = new AuthInfo("älice \"1\"", 7);
  private static final Duration TTL = Duration.ofMinutes(5);
  private static final Instant NOW = Instant.ofEpochSecond(1_798_044_901);

  private static KeyPair rsa;

  @TempDir Path dir;

  private static Clock at(Duration later) {
    return Clock.fixed(NOW.plus(later), ZoneOffset.UTC);
  }

  private Path write(String name, Key key) throws IOException {
    String kind = name.startsWith("priv") ? "PRIVATE KEY" : "PUBLIC KEY";
    String body = Base64.getMimeEncoder().encodeToString(key.getEncoded());
    return Files.writeString(
        dir.resolve(name),
        "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n");
  }

  /** Generating an RSA key is slow, so the six RSA methods share one. */
  @BeforeAll
  static void generateRsaKey() throws GeneralSecurityException {
    rsa = pair("RS256");
  }

  private static KeyPair pair(String method) throws GeneralSecurityException {
    AlgorithmParameterSpec spec =
        switch (method) {
          case "EdDSA" -> NamedParameterSpec.ED25519;
          case "ES256" -> new ECGenParameterSpec("secp256r1");
          case "ES384" -> new ECGenParameterSpec("secp384r1");
          case "ES512" -> new ECGenParameterSpec("secp521r1");
          default -> new RSAKeyGenParameterSpec(2048, RSAKeyGenParameterSpec.F4);
        };
    String kind = method.startsWith("E") ? (method.equals("EdDSA") ? "EdDSA" : "EC") : "RSA";
    KeyPairGenerator generator = KeyPairGenerator.getInstance(kind);
    generator.initialize(spec);
    return generator.generateKeyPair();
  }

  private static JwtTokens open(
      String method, Optional<Path> known, Optional<Path> secret, Duration later)
      throws StartException {
    return JwtTokens.open(new Tokens.Signed(method, known, secret, TTL), at(later));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA"
      })
  void membersWithTheSameKeysKnowEachOthersTokens(String method) throws Exception {
    KeyPair pair = method.startsWith("E") ? pair(method) : rsa;
    Optional<Path> secret = Optional.of(write("private", pair.getPrivate()));
    Optional<Path> known = Optional.of(write("public", pair.getPublic()));
    JwtTokens issuer = open(method, Optional.empty(), secret, Duration.ZERO);
    String token = issuer.issue(issuer.newPrefix(ALICE), 1, ALICE);
    assertThat(open(method, known, secret, Duration.ZERO).verify(token, 9)).isEqualTo(ALICE);
    JwtTokens verifier = open(method, known, Optional.empty(), Duration.ZERO);
    assertThat(verifier.verify(token, 9)).isEqualTo(ALICE);
    assertThatThrownBy(() -> verifier.issue("", 1, ALICE))
        .isInstanceOf(EtcdException.class)
        .hasMessage("auth: token signing attempted with verify-only key");
    String[] parts = token.split("\\.", -1);
    String other = issuer.issue("", 1, new AuthInfo("root", 7)).split("\\.", -1)[1];
    assertThat(verifier.verify(parts[0] + "." + other + "." + parts[2], 9)).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"HS256", "HS384", "HS512"})
  void anySecretSignsTokens(String method) throws Exception {
    Optional<Path> secret = Optional.of(Files.writeString(dir.resolve("secret"), "short"));
    JwtTokens tokens = open(method, Optional.empty(), secret, Duration.ZERO);
    String token = tokens.issue("", 1, ALICE);
    assertThat(tokens.verify(token, 9)).isEqualTo(ALICE);
    int signature = token.lastIndexOf('.') + 1;
    char first = token.charAt(signature) == 'A' ? 'B' : 'A';
    String altered = token.substring(0, signature) + first + token.substring(signature + 1);
    assertThat(tokens.verify(altered, 9)).isNull();
  }

  @Test
  void tokenExpires() throws Exception {
    Optional<Path> secret = Optional.of(Files.writeString(dir.resolve("secret"), "secret"));
    String token = open("HS256", Optional.empty(), secret, Duration.ZERO).issue("", 1, ALICE);
    Duration beforeEnd = TTL.minusSeconds(1);
    assertThat(open("HS256", Optional.empty(), secret, beforeEnd).verify(token, 9))
        .isEqualTo(ALICE);
    assertThat(open("HS256", Optional.empty(), secret, TTL).verify(token, 9)).isNull();
  }

  @Test
  void otherMethodsAndForeignTextsAreRefused() throws Exception {
    Optional<Path> secret = Optional.of(Files.writeString(dir.resolve("secret"), "secret"));
    JwtTokens tokens = open("HS256", Optional.empty(), secret, Duration.ZERO);
    String foreign = open("HS512", Optional.empty(), secret, Duration.ZERO).issue("", 1, ALICE);
    String unsigned =
        Base64.getUrlEncoder().withoutPadding().encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8))
            + "."
            + foreign.split("\\.", -1)[1]
            + ".";
    for (String wrong : new String[] {foreign, unsigned, "", ".", "..", "a.b.c", "abc.42"}) {
      assertThat(tokens.verify(wrong, 9)).as(wrong).isNull();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "sub":1,"jti":2,"iss":3,"aud":4,"iat":"x" | true
          "nbf":1798044901,"exp":1798044902.5       | true
          "exp":1e30                                | true
          "nbf":1798044902                          | false
          "exp":1798044901                          | false
          "exp":"1798044999"                        | false
          """)
  void judgesOnlyTheClaimsThatEtcdJudges(String claims, boolean isValid) throws Exception {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String payload = "{\"username\":\"a\",\"revision\":1," + claims + "}";
    String signed = "eyJhbGciOiJIUzI1NiJ9." + base64.encodeToString(payload.getBytes(UTF_8));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec("secret".getBytes(UTF_8), "HmacSHA256"));
    String token = signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    Optional<Path> secret = Optional.of(Files.writeString(dir.resolve("secret"), "secret"));
    JwtTokens tokens = open("HS256", Optional.empty(), secret, Duration.ZERO);
    assertThat(tokens.verify(token, 9)).isEqualTo(isValid ? new AuthInfo("a", 1) : null);
    assertThat(tokens.verify(token + "=", 9)).isNull();
  }

  @Test
  void verifiesTokenOfEtcd() throws Exception {
    // By etcd 3.7.3, a second before NOW.
    String token =
        "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9"
            + ".eyJleHAiOjE3OTgwNDUyMDAsInJldmlzaW9uIjo0LCJ1c2VybmFtZSI6ImFsaWNlIn0"
            + ".wuLmJzpzeLnLtF7Sk9FSgOp0I8mvJw77nHh07wJ-S_8";
    Optional<Path> secret = Optional.of(Files.writeString(dir.resolve("secret"), "secret\n"));
    assertThat(open("HS256", Optional.empty(), secret, Duration.ZERO).verify(token, 9))
        .isEqualTo(new AuthInfo("alice", 4));
  }

  @Test
  void startsWithAKeyOfAnotherCurveButIssuesNoToken() throws Exception {
    write("priv-ec", pair("ES256").getPrivate());
    JwtTokens tokens =
        open("ES384", Optional.empty(), Optional.of(dir.resolve("priv-ec")), Duration.ofHours(1));
    assertThatThrownBy(() -> tokens.issue("", 0, new AuthInfo("alice", 1)))
        .isInstanceOf(EtcdException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          none  | secret | secret | auth: invalid auth signature method: none
          ''    | secret | secret | auth: invalid auth signature method:
          HS256 | ec     |        | auth: missing key data
          RS256 |        |        | auth: missing key data
          RS256 | ec     |        | auth: key is not a valid RSA key
          RS256 |        | ec     | auth: key is not a valid RSA key
          ES256 | other  | ec     | auth: public and private keys don't match
          ES256 |        | absent | auth: cannot read the key: java.nio.file.NoSuchFileException
          ES256 |        | secret | auth: tls: failed to find any PEM data in key input
          ES256 | secret |        | auth: failed to find a public key in PEM
          """)
  void refusesKeysThatDoNotFit(String method, String known, String secret, String refusal)
      throws Exception {
    Files.writeString(dir.resolve("pub-secret"), "secret");
    Files.writeString(dir.resolve("priv-secret"), "secret");
    KeyPair ec = pair("ES256");
    write("pub-ec", ec.getPublic());
    write("priv-ec", ec.getPrivate());
    write("pub-other", pair("ES256").getPublic());
    Optional<Path> publicKey = Optional.ofNullable(known).map(name -> dir.resolve("pub-" + name));
    Optional<Path> privateKey =
        Optional.ofNullable(secret).map(name -> dir.resolve("priv-" + name));
    assertThatThrownBy(
            () -> open(method == null ? "" : method, publicKey, privateKey, Duration.ZERO))
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith(refusal);
  }
}
