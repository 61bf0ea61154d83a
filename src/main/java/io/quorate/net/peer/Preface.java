package io.quorate.net.peer;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.LogSanitizer;
import org.apache.pekko.util.ByteString;

/**
 * The first frame of a connection: its type, sender and receiver. The first frame of the other side
 * is the response; everything else follows only then. Both begin with the magic number and the
 * version, and the response only ever grows at its end, so that members of different versions can
 * report the mismatch.
 *
 * <p>A non-member sends 0 for the cluster and both members, and may only open a request connection.
 *
 * @param type the type of the connection
 * @param cluster the id of the sender's cluster
 * @param sender the member that dialled
 * @param receiver the member that it intends to reach
 */
record Preface(ConnectionType type, long cluster, long sender, long receiver) {
  /** The version of the peer protocol. */
  static final int VERSION = 1;

  /** The longest text of a refusal, in bytes. */
  static final int TEXT_BYTES_MAX = 512;

  private static final int MAGIC = 0x51524c4b; // QRLK

  /** Why a connection is refused. The codes never change. */
  enum Refusal {
    /** No valid preface arrived. */
    NOT_A_PEER(1),
    /** The other side has another protocol version. */
    VERSION(2),
    /** The connection is for another cluster. */
    WRONG_CLUSTER(3),
    /** The connection is for another member. */
    WRONG_MEMBER(4),
    /** The sender does not belong to the cluster. */
    NOT_A_MEMBER(5),
    /** Non-members may only open request connections. */
    WRONG_CONNECTION_TYPE(6),
    /** There are too many connections or transfers. */
    OVERLOADED(7),
    /** A message is malformed, or does not belong on its connection. */
    MESSAGE(8),
    /** The TLS handshake failed; never sent, since no data can be. */
    TLS(9);

    private final int code;

    Refusal(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Refusal of(int code) {
      for (Refusal refusal : values()) {
        if (refusal.code == code) {
          return refusal;
        }
      }
      throw new IllegalArgumentException("unknown refusal " + code);
    }
  }

  /** Whether {@code frame} may be a preface of any version. */
  static boolean hasMagic(ByteString frame) {
    return frame.size() >= Integer.BYTES && frame.asByteBuffer().getInt() == MAGIC;
  }

  /** Whether the sender is a non-member. */
  boolean isFromNonMember() {
    return cluster == 0 && sender == 0 && receiver == 0;
  }

  /** The preface of another connection between the same members. */
  Preface withType(ConnectionType other) {
    return new Preface(other, cluster, sender, receiver);
  }

  /** The preface of a non-member. */
  static Preface ofNonMember() {
    return new Preface(ConnectionType.REQUEST, 0, 0, 0);
  }

  Bytes encode() {
    return head(32).put(type.code()).putLong(cluster).putLong(sender).putLong(receiver).toBytes();
  }

  /**
   * Decodes a preface; throws {@link RefusedException} for anything else and for other versions.
   */
  static Preface decode(Bytes frame) {
    return read(
        frame,
        in -> {
          Preface preface =
              new Preface(ConnectionType.of(in.get()), in.getLong(), in.getLong(), in.getLong());
          if (!in.isAtEnd()) {
            throw new IllegalArgumentException("bytes after the end");
          }
          return preface;
        });
  }

  /** The response that accepts a connection, with the {@code incarnation} of this member. */
  static Bytes accepted(long incarnation) {
    return head(16).put(0).putLong(incarnation).toBytes();
  }

  /** The response that refuses a connection. */
  static Bytes refused(RefusedException refused) {
    Bytes text = Bytes.utf8(refused.text());
    return head(64)
        .put(refused.refusal().code())
        .putBytes(text.slice(0, Math.min(TEXT_BYTES_MAX, text.size())))
        .toBytes();
  }

  /**
   * The incarnation of the other side, see {@link IncarnationCheck}. Throws {@link
   * RefusedException} unless the response accepts the connection.
   */
  static long readResponse(Bytes frame) {
    return read(
        frame,
        in -> {
          int code = in.get();
          if (code != 0) {
            throw new RefusedException(Refusal.of(code), LogSanitizer.sanitize(in.getText()));
          }
          if (in.isAtEnd()) {
            throw new RefusedException(Refusal.VERSION, "the release of the peer is too old");
          }
          return in.getLong();
        });
  }

  private static ByteWriter head(int bytes) {
    return new ByteWriter(bytes).putInt(MAGIC).put(VERSION);
  }

  private interface Body<T> {
    T read(ByteReader in);
  }

  private static <T> T read(Bytes frame, Body<T> body) {
    try {
      ByteReader in = new ByteReader(frame);
      if (in.getInt() != MAGIC) {
        throw new RefusedException(Refusal.NOT_A_PEER, "the first frame is not a preface");
      }
      int version = in.get();
      if (version != VERSION) {
        throw new RefusedException(
            Refusal.VERSION,
            "peer protocol version " + version + ", this member supports " + VERSION);
      }
      return body.read(in);
    } catch (IllegalArgumentException malformed) {
      throw new RefusedException(
          Refusal.NOT_A_PEER, "malformed preface: " + malformed.getMessage());
    }
  }
}
