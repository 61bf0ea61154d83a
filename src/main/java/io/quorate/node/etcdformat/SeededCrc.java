package io.quorate.node.etcdformat;

import com.google.protobuf.ByteString;

/**
 * CRC-32C that continues from any checksum, which that of the JDK cannot. The log of etcd needs it:
 * its checksums cover everything since the first record, whose file may be deleted.
 */
final class SeededCrc {
  private static final int POLYNOMIAL = 0x82F63B78;
  private static final int[] TABLE = new int[256];

  static {
    for (int i = 0; i < TABLE.length; i++) {
      int crc = i;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc & 1) == 0 ? crc >>> 1 : crc >>> 1 ^ POLYNOMIAL;
      }
      TABLE[i] = crc;
    }
  }

  private SeededCrc() {}

  /** The checksum of what {@code crc} is the checksum of, followed by {@code data}. */
  static int update(int crc, ByteString data) {
    int state = ~crc;
    for (int i = 0; i < data.size(); i++) {
      state = TABLE[(state ^ data.byteAt(i)) & 0xff] ^ state >>> Byte.SIZE;
    }
    return ~state;
  }
}
