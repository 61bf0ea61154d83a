package io.quorate.net.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.http.BodyPart;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.SharedClaim;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A message in gRPC's wire format: an array with the five bytes of the prefix (not compressed,
 * length in big-endian) and the encoded message. It may be sent on many streams, so nobody may
 * write to the array after it was created.
 */
public final class FramedMessage implements BodyPart {
  /** The size of the prefix: a compression flag and a length. */
  public static final int PREFIX_BYTES = 5;

  /** The largest message, in bytes: an array of the JVM minus the prefix. */
  public static final int MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 8 - PREFIX_BYTES;

  /** From this size on, a message counts once for all streams that send it, and is never copied. */
  public static final int SHARED_BYTES_MIN = 8 << 10;

  private final byte[] array;
  private final int length;
  private final @Nullable SharedClaim claim;

  private FramedMessage(byte[] array, int length) {
    this.array = array;
    this.length = length;
    this.claim = length >= SHARED_BYTES_MIN ? new SharedClaim(array.length) : null;
  }

  /**
   * Encodes {@code message} behind its prefix, in one array and one pass.
   *
   * @throws EtcdException RESOURCE_EXHAUSTED, with grpc-go's text, if it is larger than {@link
   *     #MESSAGE_BYTES_MAX}
   */
  public static FramedMessage of(MessageLite message) {
    // protobuf computes an int, which overflows beyond 2 GiB.
    int size = message.getSerializedSize();
    if (size < 0 || size > MESSAGE_BYTES_MAX) {
      throw tooLarge(Integer.toUnsignedLong(size));
    }
    byte[] array = new byte[PREFIX_BYTES + size];
    CodedOutputStream out = CodedOutputStream.newInstance(array, PREFIX_BYTES, size);
    try {
      message.writeTo(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException("message does not fit its serialized size of " + size, e);
    }
    writePrefix(array, size);
    return new FramedMessage(array, array.length);
  }

  /**
   * Takes ownership of {@code array}, which holds {@link #PREFIX_BYTES} free bytes and then an
   * encoded message up to {@code end}, exclusive. For hand-written encoders, which must refuse a
   * message over {@link #MESSAGE_BYTES_MAX} with {@link #tooLarge} before they allocate.
   */
  public static FramedMessage ofEncoded(byte[] array, int end) {
    Check.that(
        end >= PREFIX_BYTES && end <= array.length,
        "message ends at %d in an array of %d bytes",
        end,
        array.length);
    writePrefix(array, end - PREFIX_BYTES);
    return new FramedMessage(array, end);
  }

  /** Bytes without a prefix: for streamed HTTP bodies, and parts of a message. */
  public static FramedMessage raw(byte[] bytes) {
    return new FramedMessage(bytes, bytes.length);
  }

  /** The first part of a message of {@code size} bytes in all: the prefix and {@code beginning}. */
  public static FramedMessage firstPart(int size, byte[] beginning) {
    byte[] array = new byte[PREFIX_BYTES + beginning.length];
    writePrefix(array, size);
    System.arraycopy(beginning, 0, array, PREFIX_BYTES, beginning.length);
    return raw(array);
  }

  /** The error for a response of {@code bytes}, with grpc-go's text for etcd's limit. */
  public static EtcdException tooLarge(long bytes) {
    return new EtcdException(
        EtcdError.Code.RESOURCE_EXHAUSTED,
        "trying to send message larger than max (" + bytes + " vs. " + Integer.MAX_VALUE + ")");
  }

  private static void writePrefix(byte[] array, int size) {
    array[0] = 0;
    array[1] = (byte) (size >>> 24);
    array[2] = (byte) (size >>> 16);
    array[3] = (byte) (size >>> 8);
    array[4] = (byte) size;
  }

  /**
   * Offers this to {@code out} in exchange for the {@code reservation} of its producer, so that no
   * other client takes the room in between.
   */
  public void offerReserved(ResponseStream out, HeapHolder holder, HeapClaim reservation) {
    if (claim != null) {
      claim.acquire(holder);
    }
    reservation.set(0);
    try {
      out.offer(this);
    } finally {
      if (claim != null) {
        claim.release();
      }
    }
  }

  /** Reserves memory for it in a stream. A large one counts once for all streams that send it. */
  boolean reserveIn(StreamMemory memory, int overheadBytes) {
    int bytes = length + overheadBytes;
    return claim == null ? memory.reserve(bytes) : memory.reserve(bytes, claim);
  }

  boolean isShared() {
    return claim != null;
  }

  /** The size on the wire, in bytes, prefix included. */
  @Override
  public int length() {
    return length;
  }

  /** The array itself, of which the first {@link #length} bytes are valid. Read-only. */
  @Override
  @SuppressWarnings("ExposedArray")
  public byte[] unsafeArray() {
    return array;
  }

  /** A copy of the encoded message without its prefix. */
  public byte[] message() {
    return Arrays.copyOfRange(array, PREFIX_BYTES, length);
  }
}
