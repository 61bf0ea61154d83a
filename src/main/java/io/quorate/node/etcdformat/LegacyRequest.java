package io.quorate.node.etcdformat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.base.Bytes;
import io.quorate.proto.files.WalV2Request;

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
    try {
      WalV2Request request = WalV2Request.parseFrom(entry.unsafeArray());
      return request.getMethod().toStringUtf8() + " " + request.getPath().toStringUtf8();
    } catch (InvalidProtocolBufferException e) {
      return "";
    }
  }
}
