package io.quorate.core.mvcc;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.value.Value;
import java.util.List;
import java.util.zip.Checksum;

/**
 * One key at one revision, as etcd's {@code mvccpb.KeyValue}. A tombstone has only {@code key} and
 * {@code modRevision}; the rest is zero or empty.
 *
 * @param key the key, never empty
 * @param createRevision the revision that created this generation of the key
 * @param modRevision the revision that wrote this version
 * @param version the number of writes since creation, from 1; 0 for a tombstone
 * @param value the value, possibly empty
 * @param lease the id of the attached lease, 0 for none
 */
public record MvccKeyValue(
    Bytes key, long createRevision, long modRevision, long version, Value value, long lease) {
  /** The heap that a pair takes beyond its key and value, in bytes, rounded up. */
  private static final int HEAP_OVERHEAD_BYTES = 128;

  /** A pair with a plain value. */
  public MvccKeyValue(
      Bytes key, long createRevision, long modRevision, long version, Bytes value, long lease) {
    this(key, createRevision, modRevision, version, Value.of(value), lease);
  }

  /** The tombstone of {@code key}, deleted at {@code modRevision}. */
  public static MvccKeyValue tombstone(Bytes key, long modRevision) {
    return new MvccKeyValue(key, 0, modRevision, 0, Bytes.EMPTY, 0);
  }

  /** Whether the key was deleted. */
  public boolean isTombstone() {
    return version == 0;
  }

  /** An estimate of the heap that this pair takes, in bytes. */
  public long heapBytes() {
    return HEAP_OVERHEAD_BYTES + Heap.sizeOf(key) + Heap.sizeOf(value.size());
  }

  /** This pair with an empty value. */
  public MvccKeyValue withoutValue() {
    return with(Value.EMPTY);
  }

  /** This pair with another value, or another form of its value. */
  @SuppressWarnings("ReferenceEquality") // Equal values may differ in their form.
  public MvccKeyValue with(Value other) {
    return other == value
        ? this
        : new MvccKeyValue(key, createRevision, modRevision, version, other, lease);
  }

  /**
   * Adds {@code head} and then {@link #encodeInPieces} to {@code checksum}. Overwrites the head.
   */
  void addTo(Checksum checksum, ByteWriter head) {
    writeHead(head);
    head.addTo(checksum);
    checksum.update(value.bytes().unsafeArray());
    head.clear();
    putNumber(head, 0x30, lease);
    head.addTo(checksum);
  }

  /** This as etcd stores it, as a message {@code mvccpb.KeyValue}, without a copy of the value. */
  public List<Bytes> encodeInPieces() {
    ByteWriter out = new ByteWriter(64 + key.size());
    writeHead(out);
    Bytes head = out.toBytes();
    out.clear();
    putNumber(out, 0x30, lease);
    return List.of(head, value.bytes(), out.toBytes());
  }

  private void writeHead(ByteWriter out) {
    out.put(0x0a).putBytes(key);
    if (isTombstone()) {
      return;
    }
    putNumber(out, 0x10, createRevision);
    putNumber(out, 0x18, modRevision);
    putNumber(out, 0x20, version);
    if (!value.isEmpty()) {
      out.put(0x2a).putVarLong(value.size());
    }
  }

  private static void putNumber(ByteWriter out, int tag, long number) {
    if (number != 0) {
      out.put(tag).putVarLong(number);
    }
  }
}
