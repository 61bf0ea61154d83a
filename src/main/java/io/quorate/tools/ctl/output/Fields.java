package io.quorate.tools.ctl.output;

import com.google.protobuf.ByteString;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.ResponseHeader;

/** Prints the format {@code fields}: {@code "Name" : value}. */
public final class Fields {
  private final Output to;
  private final boolean isHex;

  Fields(Output to, boolean isHex) {
    this.to = to;
    this.isHex = isHex;
  }

  /** Prints a value as it is. */
  public Fields plain(String name, Object value) {
    to.line("\"" + name + "\" : " + value);
    return this;
  }

  /** Prints a quoted text. */
  public Fields quoted(String name, String value) {
    return plain(name, GoText.quote(value));
  }

  /** Prints quoted bytes. */
  public Fields quoted(String name, ByteString value) {
    return plain(name, GoText.quote(value.toByteArray()));
  }

  /** Prints the id of a member or cluster. */
  public Fields id(String name, long id) {
    return plain(name, isHex ? Long.toHexString(id) : Long.toUnsignedString(id));
  }

  /** Prints the id of a lease. */
  public Fields lease(String name, long id) {
    return plain(name, isHex ? GoNumbers.paddedHex(id) : Long.toString(id));
  }

  /** Prints an unsigned number. */
  public Fields unsigned(String name, long value) {
    return plain(name, Long.toUnsignedString(value));
  }

  /** Prints a whole line. */
  public Fields line(String text) {
    to.line(text);
    return this;
  }

  /** Prints an empty line, which ends an item of a list. */
  public Fields end() {
    to.line("");
    return this;
  }

  /** Prints the header of a response. */
  public Fields header(ResponseHeader header) {
    id("ClusterID", header.getClusterId()).id("MemberID", header.getMemberId());
    if (header.getRevision() > 0) {
      plain("Revision", header.getRevision());
    }
    return unsigned("RaftTerm", header.getRaftTerm());
  }

  /** Prints a key; all names begin with {@code prefix}. */
  public Fields keyValue(String prefix, KeyValue kv) {
    return quoted(prefix + "Key", kv.getKey())
        .plain(prefix + "CreateRevision", kv.getCreateRevision())
        .plain(prefix + "ModRevision", kv.getModRevision())
        .plain(prefix + "Version", kv.getVersion())
        .quoted(prefix + "Value", kv.getValue())
        .lease(prefix + "Lease", kv.getLease());
  }
}
