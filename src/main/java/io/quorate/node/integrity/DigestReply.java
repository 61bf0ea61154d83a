package io.quorate.node.integrity;

import io.quorate.base.Bytes;

/** A member's digest of a part of its store or of its state at an index, unless it is damaged. */
public sealed interface DigestReply {
  /** The member knows of no damage, and the part has this {@code digest}. */
  record Sound(long digest) implements DigestReply {}

  /** The member has a finding, in this part or in another one. */
  record Damaged() implements DigestReply {}

  /** The encoding for other members. */
  default Bytes encode() {
    return this instanceof Sound sound ? Bytes.ofLong(sound.digest()) : Bytes.EMPTY;
  }

  /** Decodes what {@link #encode} has encoded. */
  static DigestReply decode(Bytes bytes) {
    return bytes.isEmpty() ? new Damaged() : new Sound(bytes.longAt(0));
  }
}
