package io.quorate.tools.values;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;

/** Writes the frames of Kubernetes' storage compression. */
public final class CompressedObjects {
  private CompressedObjects() {}

  /** As kube-apiserver writes {@code object}. */
  public static Bytes deflated(Bytes object) {
    return deflated(object, object.size());
  }

  static Bytes deflated(Bytes object, long declaredSize) {
    Deflater deflater = new Deflater(1, true);
    deflater.setInput(object.unsafeArray());
    deflater.finish();
    byte[] stream = new byte[object.size() + 64];
    Bytes body = Bytes.wrap(stream).slice(0, deflater.deflate(stream));
    deflater.end();
    return frame(1, new ByteWriter(8).putVarLong(declaredSize).toBytes().concat(body));
  }

  /** A frame with a correct checksum. */
  public static Bytes frame(int algorithm, Bytes body) {
    Bytes head = Bytes.wrap(new byte[] {0, 'k', '8', 's', (byte) algorithm});
    CRC32C checksum = new CRC32C();
    checksum.update(head.concat(body).unsafeArray());
    int littleEndian = Integer.reverseBytes((int) checksum.getValue());
    return head.concat(new ByteWriter(4).putInt(littleEndian).toBytes()).concat(body);
  }
}
