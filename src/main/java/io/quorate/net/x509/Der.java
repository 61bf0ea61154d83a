package io.quorate.net.x509;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A value in DER (ITU-T X.690) with a tag of one byte. The JDK has no public parser, and Bouncy
 * Castle is too large for the client.
 */
final class Der {
  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  /** The tag {@code [0]} of a constructed value; {@code [1]} is the next number. */
  static final int CONTEXT = 0xa0;

  private static final int LONG_TAG = 0x1f;
  private static final int LONG_LENGTH = 0x80;
  private static final int LENGTH_BYTES_MAX = 3;

  private final int tag;
  private final byte[] content;

  private Der(int tag, byte[] content) {
    this.tag = tag;
    this.content = content;
  }

  /** The first value in {@code bytes}. */
  static Der parse(byte[] bytes) throws CertificateParsingException {
    return read(ByteBuffer.wrap(bytes));
  }

  /** The value of the extension {@code oid}, if {@code certificate} has it. */
  static Optional<Der> extension(X509Certificate certificate, String oid)
      throws CertificateParsingException {
    byte[] wrapped = certificate.getExtensionValue(oid);
    return wrapped == null ? Optional.empty() : Optional.of(parse(parse(wrapped).content));
  }

  /** Encodes a value whose content is {@code parts}, one after the other. */
  static byte[] encode(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    int length = content.size();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length < LONG_LENGTH) {
      out.write(length);
    } else {
      int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
      out.write(LONG_LENGTH | bytes);
      for (int i = bytes - 1; i >= 0; i--) {
        out.write(length >>> (i * Byte.SIZE));
      }
    }
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  int tag() {
    return tag;
  }

  byte[] content() {
    return content.clone();
  }

  String text(Charset charset) {
    return new String(content, charset);
  }

  /** The values in a sequence that has at least {@code least} of them. */
  List<Der> sequence(int least) throws CertificateParsingException {
    List<Der> values = tag == SEQUENCE ? values() : List.of();
    if (tag != SEQUENCE || values.size() < least) {
      throw malformed();
    }
    return values;
  }

  /** The values in this one, whatever its tag. */
  List<Der> values() throws CertificateParsingException {
    List<Der> values = new ArrayList<>();
    ByteBuffer rest = ByteBuffer.wrap(content);
    while (rest.hasRemaining()) {
      values.add(read(rest));
    }
    return values;
  }

  private static Der read(ByteBuffer in) throws CertificateParsingException {
    int tag = nextTag(in);
    ByteBuffer view = take(in, tag);
    byte[] content = new byte[view.remaining()];
    view.get(content);
    return new Der(tag, content);
  }

  /** The tag of the next value in {@code in}; negative if there is none. */
  static int nextTag(ByteBuffer in) {
    return in.hasRemaining() ? Byte.toUnsignedInt(in.get(in.position())) : -1;
  }

  /** Passes the next value, which must have {@code tag}, and returns its content without a copy. */
  static ByteBuffer take(ByteBuffer in, int tag) throws CertificateParsingException {
    if (next(in) != tag) {
      throw malformed();
    }
    int length = next(in);
    if (length >= LONG_LENGTH) {
      int bytes = length - LONG_LENGTH;
      if (bytes == 0 || bytes > LENGTH_BYTES_MAX) {
        throw malformed();
      }
      length = 0;
      for (int i = 0; i < bytes; i++) {
        length = (length << Byte.SIZE) | next(in);
      }
    }
    if ((tag & LONG_TAG) == LONG_TAG || length > in.remaining()) {
      throw malformed();
    }
    ByteBuffer content = in.slice(in.position(), length);
    in.position(in.position() + length);
    return content;
  }

  private static int next(ByteBuffer in) throws CertificateParsingException {
    if (!in.hasRemaining()) {
      throw malformed();
    }
    return Byte.toUnsignedInt(in.get());
  }

  static CertificateParsingException malformed() {
    return new CertificateParsingException("malformed DER");
  }
}
