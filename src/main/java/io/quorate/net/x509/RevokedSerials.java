package io.quorate.net.x509;

import io.quorate.base.Sha256;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateParsingException;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The serial numbers in all certificate revocation lists of a file (RFC 5280, section 5). Each list
 * is in DER or PEM. Text between them is ignored, but a list that is cut off is refused: it may
 * revoke more.
 *
 * <p>The JDK needs hundreds of bytes of heap for an entry. Here it takes eight, the start of the
 * SHA-256 of its number. A collision can only refuse a valid certificate, with a chance below one
 * in 10<sup>13</sup> for the longest list.
 */
final class RevokedSerials {
  private static final byte[] BEGIN = "-----BEGIN X509 CRL-----".getBytes(StandardCharsets.UTF_8);
  private static final byte[] END = "-----END X509 CRL-----".getBytes(StandardCharsets.UTF_8);
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int BIT_STRING = 0x03;

  /** A list is longer than 127 bytes, so its length begins with a count of one to three bytes. */
  private static final int LENGTH_FIRST = 0x81;

  private static final int LENGTH_LAST = 0x83;

  private final long[] sortedHashes;

  private RevokedSerials(long[] sortedHashes) {
    this.sortedHashes = sortedHashes;
  }

  static RevokedSerials parse(byte[] file) throws GeneralSecurityException {
    MessageDigest digest = Sha256.create();
    LongStream.Builder hashes = LongStream.builder();
    Consumer<BigInteger> serials = serial -> hashes.add(hash(digest, serial));
    int end = 0;
    int at = 0;
    while (at < file.length) {
      if ((at == end || file[at - 1] == '\n') && beginsDer(file, at)) {
        ByteBuffer rest = ByteBuffer.wrap(file).position(at);
        readList(rest, serials);
        end = rest.position();
      } else if (has(file, at, BEGIN)) {
        end = readPem(file, at + BEGIN.length, serials);
      }
      at = Math.max(at + 1, end);
    }
    if (end == 0) {
      throw new GeneralSecurityException("tls: failed to find a certificate revocation list");
    }
    long[] sorted = hashes.build().toArray();
    Arrays.sort(sorted);
    return new RevokedSerials(sorted);
  }

  boolean contains(BigInteger serial) {
    return Arrays.binarySearch(sortedHashes, hash(Sha256.create(), serial)) >= 0;
  }

  private static boolean beginsDer(byte[] file, int at) {
    int length = at + 1 < file.length ? Byte.toUnsignedInt(file[at + 1]) : 0;
    return file[at] == Der.SEQUENCE && length >= LENGTH_FIRST && length <= LENGTH_LAST;
  }

  private static boolean has(byte[] file, int at, byte[] text) {
    return Arrays.equals(file, at, Math.min(file.length, at + text.length), text, 0, text.length);
  }

  /** Reads the block whose content begins at {@code from}, and returns where it ends. */
  private static int readPem(byte[] file, int from, Consumer<BigInteger> serials)
      throws GeneralSecurityException {
    int to = from;
    while (to < file.length && file[to] != '-') {
      to++;
    }
    if (!has(file, to, END)) {
      throw new GeneralSecurityException("tls: malformed PEM: unterminated revocation list");
    }
    try {
      ByteBuffer lists = Base64.getMimeDecoder().decode(ByteBuffer.wrap(file, from, to - from));
      do {
        readList(lists, serials);
      } while (lists.hasRemaining());
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("tls: malformed PEM: " + e.getMessage(), e);
    }
    return to + END.length;
  }

  private static void readList(ByteBuffer in, Consumer<BigInteger> serials)
      throws CertificateParsingException {
    ByteBuffer list = Der.take(in, Der.SEQUENCE);
    ByteBuffer fields = Der.take(list, Der.SEQUENCE);
    Der.take(list, Der.SEQUENCE); // algorithm
    Der.take(list, BIT_STRING); // signature
    optional(fields, Der.INTEGER); // version
    Der.take(fields, Der.SEQUENCE); // algorithm
    Der.take(fields, Der.SEQUENCE); // issuer
    Der.take(fields, nextTime(fields)); // this update
    optional(fields, nextTime(fields)); // next update
    ByteBuffer entries = optional(fields, Der.SEQUENCE);
    optional(fields, Der.CONTEXT); // extensions
    if (fields.hasRemaining()) {
      throw Der.malformed();
    }
    while (entries.hasRemaining()) {
      ByteBuffer serial = Der.take(Der.take(entries, Der.SEQUENCE), Der.INTEGER);
      byte[] bytes = new byte[serial.remaining()];
      if (bytes.length == 0) {
        throw Der.malformed();
      }
      serial.get(bytes);
      serials.accept(new BigInteger(bytes));
    }
  }

  private static int nextTime(ByteBuffer in) {
    return Der.nextTag(in) == UTC_TIME ? UTC_TIME : GENERALIZED_TIME;
  }

  private static ByteBuffer optional(ByteBuffer in, int tag) throws CertificateParsingException {
    return Der.nextTag(in) == tag ? Der.take(in, tag) : ByteBuffer.allocate(0);
  }

  /** As in etcd, the sign does not count. */
  private static long hash(MessageDigest digest, BigInteger serial) {
    return ByteBuffer.wrap(digest.digest(serial.abs().toByteArray())).getLong();
  }
}
