package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.x509.Pem;
import io.quorate.net.x509.RevocationFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All certificate revocation lists of a file count, whatever their authority and encoding. */
class RevocationListTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path dir;

  private final TestAuthority first = new TestAuthority("first");
  private final TestAuthority second = new TestAuthority("second");
  private TlsContext.KeyFiles good;
  private TlsContext.KeyFiles revokedByFirst;
  private TlsContext.KeyFiles revokedBySecond;
  private byte[] listOfFirst;
  private byte[] listOfSecond;

  @BeforeEach
  void issue() throws Exception {
    good = first.issue(dir.resolve("good"), "good", HOST);
    revokedByFirst = first.issue(dir.resolve("one"), "one", HOST);
    second.issue(dir.resolve("skipped"), "skipped");
    second.issue(dir.resolve("skipped"), "skipped");
    revokedBySecond = second.issue(dir.resolve("two"), "two", HOST);
    listOfFirst = Files.readAllBytes(first.revoke(dir.resolve("first.crl"), revokedByFirst));
    listOfSecond = Files.readAllBytes(second.revoke(dir.resolve("second.crl"), revokedBySecond));
  }

  private static BigInteger serial(TlsContext.KeyFiles of) throws Exception {
    return Pem.certificates(Files.readString(of.certificate())).get(0).getSerialNumber();
  }

  /** Joins the parts of {@code layout}: a list in DER or PEM, or text. */
  private String file(String layout, byte[]... lists) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int next = 0;
    for (String part : layout.split(" ", -1)) {
      switch (part) {
        case "der" -> out.writeBytes(lists[next++]);
        case "pem" -> out.writeBytes(ascii(Pem.encode("X509 CRL", lists[next++])));
        case "crlf" ->
            out.writeBytes(ascii(Pem.encode("X509 CRL", lists[next++]).replace("\n", "\r\n")));
        default -> out.writeBytes(ascii("0 revoked -----\n  Issuer: CN = x\n\n"));
      }
    }
    return out.toString(StandardCharsets.ISO_8859_1);
  }

  /** Those of the issued certificates that a file with {@code content} revokes. */
  private List<BigInteger> revoked(String content) throws Exception {
    Path file = Files.writeString(dir.resolve("read.crl"), content, StandardCharsets.ISO_8859_1);
    RevocationFile lists = RevocationFile.open(file, (files, failure) -> {});
    List<BigInteger> serials = new ArrayList<>();
    for (TlsContext.KeyFiles each : List.of(good, revokedByFirst, revokedBySecond)) {
      if (lists.contains(serial(each))) {
        serials.add(serial(each));
      }
    }
    return serials;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pem pem",
        "text pem text pem text",
        "crlf text crlf",
        "der der",
        "der pem",
        "pem der",
        "text der text pem"
      })
  void allListsOfAFileCount(String layout) throws Exception {
    assertThat(revoked(file(layout, listOfFirst, listOfSecond)))
        .containsExactlyInAnyOrder(serial(revokedByFirst), serial(revokedBySecond));
  }

  @Test
  void severalListsOfOneAuthorityCount() throws Exception {
    byte[] other = Files.readAllBytes(first.revoke(dir.resolve("other.crl"), good));
    byte[] none = Files.readAllBytes(first.revoke(dir.resolve("none.crl")));
    assertThat(revoked(file("pem pem pem", listOfFirst, other, none)))
        .containsExactlyInAnyOrder(serial(revokedByFirst), serial(good));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pem pem", "der der"})
  void refusesAFileWhoseLastListIsCutOff(String layout) {
    String whole = file(layout, listOfFirst, listOfSecond);
    for (int missing = 30; missing < 150; missing += 10) {
      String cut = whole.substring(0, whole.length() - missing);
      assertThatThrownBy(() -> revoked(cut))
          .as("%d bytes are missing", missing)
          .isInstanceOf(CertificateException.class);
    }
  }

  @Test
  void refusesAFileWithoutAList() throws Exception {
    for (String text : List.of("", "\n", "text", Files.readString(good.certificate()))) {
      assertThatThrownBy(() -> revoked(text))
          .isInstanceOf(CertificateException.class)
          .hasMessageEndingWith("tls: failed to find a certificate revocation list");
    }
  }

  /** A member that trusts both authorities, with the revocation lists in {@code lists}. */
  private TlsContext member(TlsContext.KeyFiles own, Optional<Path> lists) throws IOException {
    Path trusted = dir.resolve("trusted.pem");
    Files.writeString(
        trusted,
        Files.readString(first.writeTo(dir.resolve("first.pem")))
            + Files.readString(second.writeTo(dir.resolve("second.pem"))));
    TlsContext.TrustPolicy trust =
        new TlsContext.TrustPolicy(Optional.of(trusted), lists, true, List.of(), List.of(), false);
    return TlsContext.open(
        new TlsContext.Settings(
            Optional.of(own), Optional.empty(), trust, TlsContext.Protocol.DEFAULT));
  }

  @Test
  void bothSidesRefuseRevokedCertificatesAndReadANewFile() throws Exception {
    Path lists = dir.resolve("lists.crl");
    Files.write(lists, listOfSecond);
    TlsContext strict = member(good, Optional.of(lists));
    TlsContext one = member(revokedByFirst, Optional.empty());
    TlsContext two = member(revokedBySecond, Optional.empty());
    assertThatCode(() -> shakeHands(one, strict)).doesNotThrowAnyException();
    assertThatCode(() -> shakeHands(strict, one)).doesNotThrowAnyException();
    Files.writeString(
        lists, file("pem pem", listOfFirst, listOfSecond), StandardCharsets.ISO_8859_1);
    for (TlsContext revoked : List.of(one, two)) {
      assertThatThrownBy(() -> shakeHands(revoked, strict)).hasMessageContaining("revoked");
      assertThatThrownBy(() -> shakeHands(strict, revoked)).hasMessageContaining("revoked");
    }
    assertThatCode(() -> shakeHands(strict, strict)).doesNotThrowAnyException();
  }

  @Test
  void everyCertificateIsRefusedWhileTheFileCannotBeUsed() throws Exception {
    Path lists = Files.write(dir.resolve("lists.crl"), listOfSecond);
    TlsContext strict = member(good, Optional.of(lists));
    TlsContext other = member(good, Optional.empty());
    Files.writeString(lists, "damaged");
    assertThatThrownBy(() -> shakeHands(other, strict))
        .hasMessageContaining("cannot use the revocation list: tls: failed to find");
    Files.delete(lists);
    assertThatThrownBy(() -> shakeHands(other, strict)).hasMessageContaining("no such file");
    Files.write(lists, listOfSecond);
    assertThatCode(() -> shakeHands(other, strict)).doesNotThrowAnyException();
  }

  private static void shakeHands(TlsContext dialling, TlsContext accepting) throws SSLException {
    SSLEngine client = dialling.clientEngine(HOST, 1);
    TestHandshake.serverSession(client, accepting.serverEngine());
    assertThat(client.getHandshakeStatus()).isEqualTo(HandshakeStatus.NOT_HANDSHAKING);
  }
}
