package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;

/** Requests in the log of etcd 3.5 and older that changed its store of version 2. */
final class LegacyRequest {
  private LegacyRequest() {}

  /**
   * Whether {@code entry} only reads, or sets the cluster version or the attributes of a member.
   * Nothing else may be skipped.
   */
  static boolean isOfMetadata(Bytes entry) {
    return methodAndPath(entry).matches("(QGET|SYNC) .*|PUT .*(/members/.*/attributes|/version)")
        && !writesKey(entry);
  }

  /** Whether {@code entry} stores a key of a client. */
  static boolean writesKey(Bytes entry) {
    return methodAndPath(entry).matches("(?s)(PUT|POST) /1(/.*)?");
  }

  private static String methodAndPath(Bytes entry) {
    String method = "";
    String path = "";
    try {
      Fields fields = new Fields(entry);
      while (fields.next()) {
        switch (fields.number()) {
          case 2 -> method = fields.bytes().utf8();
          case 3 -> path = fields.bytes().utf8();
          default -> fields.skip();
        }
      }
    } catch (InvalidProtocolBufferException e) {
      return "";
    }
    return method + " " + path;
  }
}
