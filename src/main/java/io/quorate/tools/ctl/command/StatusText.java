package io.quorate.tools.ctl.command;

import io.quorate.base.HumanBytes;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.ctl.output.Fields;
import java.util.List;

/** The status of a member, in a table and field by field. */
final class StatusText {
  static final List<String> HEADERS =
      List.of(
          "endpoint",
          "ID",
          "version",
          "storage version",
          "db size",
          "in use",
          "percentage not in use",
          "quota",
          "is leader",
          "is learner",
          "raft term",
          "raft index",
          "raft applied index",
          "errors",
          "downgrade target version",
          "downgrade enabled");

  private StatusText() {}

  static List<String> row(String endpoint, StatusResponse status) {
    long member = status.getHeader().getMemberId();
    long size = Math.max(1, status.getDbSize());
    return List.of(
        endpoint,
        Long.toHexString(member),
        status.getVersion(),
        status.getStorageVersion(),
        HumanBytes.of(status.getDbSize()),
        HumanBytes.of(status.getDbSizeInUse()),
        100 - status.getDbSizeInUse() * 100 / size + "%",
        HumanBytes.of(status.getDbSizeQuota()),
        Boolean.toString(status.getLeader() == member),
        Boolean.toString(status.getIsLearner()),
        Long.toUnsignedString(status.getRaftTerm()),
        Long.toUnsignedString(status.getRaftIndex()),
        Long.toUnsignedString(status.getRaftAppliedIndex()),
        String.join(", ", status.getErrorsList()),
        status.getDowngradeInfo().getTargetVersion(),
        Boolean.toString(status.getDowngradeInfo().getEnabled()));
  }

  static void print(String endpoint, StatusResponse status, Fields to) {
    to.header(status.getHeader())
        .quoted("Version", status.getVersion())
        .quoted("StorageVersion", status.getStorageVersion())
        .plain("DBSize", status.getDbSize())
        .plain("DBSizeInUse", status.getDbSizeInUse())
        .plain("DBSizeQuota", status.getDbSizeQuota())
        .unsigned("Leader", status.getLeader())
        .plain("IsLearner", status.getIsLearner())
        .unsigned("RaftIndex", status.getRaftIndex())
        .unsigned("RaftAppliedIndex", status.getRaftAppliedIndex())
        .plain("Errors", "[" + String.join(" ", status.getErrorsList()) + "]")
        .quoted("Endpoint", endpoint)
        .quoted("DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersion())
        .plain("DowngradeEnabled", status.getDowngradeInfo().getEnabled())
        .end();
  }
}
