package io.quorate.net.grpc;

import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.zip.GZIPInputStream;

/** Decompression with a size limit, and with the error texts of grpc-go. */
final class Gzip {
  private static final int HEADER_BYTES = 10;
  private static final int BUFFER_BYTES = 4 * 1024;

  private Gzip() {}

  /**
   * The decompressed bytes.
   *
   * @throws EtcdException RESOURCE_EXHAUSTED as soon as there are more than {@code bytesMax},
   *     INTERNAL if {@code packed} is not gzip
   */
  static byte[] inflate(byte[] packed, int bytesMax) {
    GZIPInputStream in;
    try {
      in = new GZIPInputStream(new ByteArrayInputStream(packed), BUFFER_BYTES);
    } catch (EOFException e) {
      throw broken("decompress the message", packed.length == 0 ? "EOF" : "unexpected EOF");
    } catch (IOException e) {
      boolean cut = packed.length < HEADER_BYTES;
      throw broken("decompress the message", cut ? "unexpected EOF" : "gzip: invalid header");
    }
    try (in) {
      byte[] plain = in.readNBytes(bytesMax);
      if (in.read() >= 0) {
        throw new EtcdException(
            Code.RESOURCE_EXHAUSTED,
            "grpc: received message after decompression larger than max " + bytesMax);
      }
      return plain;
    } catch (EOFException e) {
      throw broken("read decompressed data", "unexpected EOF");
    } catch (IOException e) {
      throw broken("read decompressed data", "gzip: invalid checksum");
    }
  }

  private static EtcdException broken(String what, String why) {
    return new EtcdException(Code.INTERNAL, "grpc: failed to " + what + ": " + why);
  }
}
