package io.quorate.tools.console;

import io.quorate.base.HumanBytes;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.console.Sample.Up;
import java.time.Duration;

/**
 * The maintenance of the cluster. A call to one member follows a new sample, which confirms who is
 * at the endpoint, and precedes another, so that the page shows the effect at once.
 */
final class MaintenanceActions {
  /** Longer than a member waits for a transfer of leadership. */
  private static final Duration TRANSFER_MAX = Duration.ofSeconds(20);

  private final Monitor monitor;

  MaintenanceActions(Monitor monitor) {
    this.monitor = monitor;
  }

  Json compact(Cluster cluster, Request request) {
    long revision = request.revision("revision");
    CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(revision).build();
    cluster.any().call(RpcMethods.COMPACT, compaction);
    return said("Compacted the history before revision " + revision + ".");
  }

  Json defragment(Cluster cluster, Request request) {
    long id = request.id("member");
    Up before = Monitor.member(monitor.refresh(), id);
    cluster
        .at(before.endpoint())
        .within(Cluster.LONG_CALL_MAX)
        .call(RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance());
    String sizes =
        monitor
            .refresh()
            .up()
            .filter(after -> after.member().getID() == id)
            .map(after -> " from " + size(before) + " to " + size(after))
            .findFirst()
            .orElse("");
    return said("Defragmented " + before.member().getName() + sizes + ".");
  }

  private static String size(Up member) {
    return HumanBytes.of(member.fileBytes());
  }

  Json moveLeader(Cluster cluster, Request request) {
    long id = request.id("member");
    Sample sample = monitor.refresh();
    String name = Monitor.member(sample, id).member().getName();
    if (sample.leader() == id) {
      return said(name + " is already the leader.");
    }
    if (sample.leader() == 0) {
      throw new Failure(Code.UNAVAILABLE, "the cluster has no leader");
    }
    Up leader = Monitor.member(sample, sample.leader());
    cluster
        .at(leader.endpoint())
        .within(TRANSFER_MAX)
        .call(RpcMethods.MOVE_LEADER, MoveLeaderRequest.newBuilder().setTargetID(id).build());
    monitor.refresh();
    return said("Moved the leadership from " + leader.member().getName() + " to " + name + ".");
  }

  Json disarm(Cluster cluster, Request request) {
    AlarmType type =
        switch (request.text("type")) {
          case "NOSPACE" -> AlarmType.NOSPACE;
          case "CORRUPT" -> AlarmType.CORRUPT;
          default -> throw Request.bad("type is neither NOSPACE nor CORRUPT");
        };
    long id = request.id("member");
    AlarmRequest disarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(id)
            .setAlarm(type)
            .build();
    boolean wasRaised = cluster.any().call(RpcMethods.ALARM, disarm).getAlarmsCount() > 0;
    monitor.refresh();
    String alarm = "alarm " + type + " of member " + Long.toHexString(id);
    return said(wasRaised ? "Disarmed the " + alarm + "." : "The " + alarm + " was not raised.");
  }

  private static Json said(String message) {
    return new Json().label("message", message);
  }
}
