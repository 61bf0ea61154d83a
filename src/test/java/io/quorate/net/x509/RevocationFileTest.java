package io.quorate.net.x509;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large revocation lists, and when they are read. */
class RevocationFileTest {
  private static final BigInteger FIRST = BigInteger.ONE.shiftLeft(158);

  @TempDir Path dir;
  private final TestCertificate ca = TestCertificate.ca();
  private final List<String> reports = new ArrayList<>();
  private long nanos;

  private static BigInteger serial(int index) {
    return FIRST.add(BigInteger.valueOf(index));
  }

  private byte[] list(int entries) throws Exception {
    Date date = new Date(0);
    X509v2CRLBuilder list = new X509v2CRLBuilder(ca.subject(), date);
    for (int i = 0; i < entries; i++) {
      list.addCRLEntry(serial(i), date, i % 2 == 0 ? CRLReason.unspecified : CRLReason.superseded);
    }
    list.addExtension(Extension.cRLNumber, false, new ASN1Integer(entries));
    return list.build(ca.signer("")).getEncoded();
  }

  private RevocationFile open(Path file) throws Exception {
    return new RevocationFile(file, (files, failure) -> reports.add(failure), () -> nanos);
  }

  @Test
  void aListMayGrowBeyondTheLimitOfOtherFiles() throws Exception {
    int entries = 25_000;
    Path file = Files.write(dir.resolve("crl"), list(0));
    RevocationFile lists = open(file);
    assertThat(lists.contains(serial(0))).isFalse();
    byte[] der = list(entries);
    assertThat(der.length).isGreaterThan(ReloadingFiles.FILE_BYTES_MAX);
    byte[] pem = Pem.encode("X509 CRL", der).getBytes(StandardCharsets.US_ASCII);
    for (byte[] content : List.of(der, pem)) {
      Files.write(file, content);
      assertThat(lists.contains(serial(0))).isTrue();
      assertThat(lists.contains(serial(entries - 1))).isTrue();
      assertThat(lists.contains(serial(entries))).isFalse();
    }
  }

  @Test
  void aFileBeyondTheLimitRefusesAllAndIsReportedOnce() throws Exception {
    Path file = Files.write(dir.resolve("crl"), list(1));
    RevocationFile lists = open(file);
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(RevocationFile.FILE_BYTES_MAX + 1L);
    }
    String why = "read " + file + ": more than 16777216 bytes";
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> lists.contains(serial(1))).hasMessageEndingWith(why);
    }
    assertThat(reports).containsExactly(why);
  }

  @Test
  void anUnchangedFileIsReadOnlyOnceMore() throws Exception {
    RevocationFile lists = open(Files.write(dir.resolve("crl"), list(1)));
    RevokedSerials first = lists.current();
    assertThat(lists.current()).isSameAs(first);
    nanos += RevocationFile.TIME_STEP_MAX.toNanos();
    RevokedSerials second = lists.current();
    assertThat(second).isNotSameAs(first);
    nanos += RevocationFile.TIME_STEP_MAX.toNanos();
    assertThat(lists.current()).isSameAs(second);
    assertThat(reports).isEmpty();
  }

  @Test
  void aCertificateIsNoList() {
    assertThatThrownBy(() -> RevokedSerials.parse(ca.encoded()))
        .isInstanceOf(GeneralSecurityException.class);
  }
}
