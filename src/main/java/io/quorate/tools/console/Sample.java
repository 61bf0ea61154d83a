package io.quorate.tools.console;

import io.quorate.client.wire.Endpoint;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.StatusResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster at one moment.
 *
 * @param millis the time, since 1970
 * @param members the members, by name
 * @param alarms the alarms that are raised
 * @param problem why the list of members is that of an earlier sample
 */
record Sample(
    long millis, List<MemberSample> members, List<AlarmMember> alarms, Optional<Failure> problem) {
  /** A member. */
  sealed interface MemberSample {
    Member member();
  }

  /** A member that has not reported its status. */
  record Down(Member member, Failure why) implements MemberSample {}

  /** A member that has reported its status at an endpoint. */
  record Up(Member member, Endpoint endpoint, StatusResponse status, Scrape scrape)
      implements MemberSample {
    /** The quota; 0 if there is none. Before 3.6 the status does not have it. */
    long quotaBytes() {
      return metricOr(Metrics.QUOTA, Math.max(0, status.getDbSizeQuota()));
    }

    /** The size of the store's file. With compressed values, the status reports more. */
    long fileBytes() {
      return metricOr(Metrics.FILE, status.getDbSize());
    }

    private long metricOr(String name, long otherwise) {
      double metric = scrape instanceof Read read ? read.metrics().value(name) : 0;
      return metric > 0 ? (long) metric : otherwise;
    }

    /** What the quota limits: the size in use for Quorate, and that of the file for etcd. */
    long countedBytes() {
      boolean isEtcd = scrape instanceof Read read && read.metrics().quorateVersion().isEmpty();
      return isEtcd ? status.getDbSize() : status.getDbSizeInUse();
    }

    double quotaShare() {
      return quotaBytes() > 0 ? (double) countedBytes() / quotaBytes() : 0;
    }
  }

  /** The metrics of a member, or why there are none. */
  sealed interface Scrape {}

  /** The metrics, and the bytes of the heap or NaN. */
  record Read(Metrics metrics, double heapBytes) implements Scrape {}

  record Unread(String why) implements Scrape {}

  Stream<Up> up() {
    return members.stream().filter(Up.class::isInstance).map(Up.class::cast);
  }

  /** The status with the newest term, preferably one that knows a leader. */
  Optional<StatusResponse> newest() {
    return up().map(Up::status)
        .max(
            Comparator.comparingLong(StatusResponse::getRaftTerm)
                .thenComparing(status -> status.getLeader() != 0));
  }

  /** Without a leader, the voter that has applied the most; otherwise empty. */
  Optional<Up> survivor() {
    return up().filter(up -> leader() == 0 && !up.member().getIsLearner())
        .max(Comparator.comparingLong(up -> up.status().getRaftAppliedIndex()));
  }

  /** The id of the leader; 0 if none is known. */
  long leader() {
    return newest().map(StatusResponse::getLeader).orElse(0L);
  }
}
