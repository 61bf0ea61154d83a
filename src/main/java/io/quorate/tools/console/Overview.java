package io.quorate.tools.console;

import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.console.Sample.Down;
import io.quorate.tools.console.Sample.MemberSample;
import io.quorate.tools.console.Sample.Read;
import io.quorate.tools.console.Sample.Unread;
import io.quorate.tools.console.Sample.Up;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** The members and their health. */
final class Overview {
  private static final Pattern ALARM = Pattern.compile("^.*alarm:(\\w+).*");

  private Overview() {}

  static Json of(Monitor monitor, Checkups checkups, Cluster cluster, Request request) {
    long since = request.integer("since", 0);
    Sample sample = monitor.latest();
    Json json =
        new Json()
            .integer("time", sample.millis())
            .integer("intervalMillis", Monitor.INTERVAL.toMillis());
    cluster.user().ifPresent(user -> json.label("user", user));
    sample.problem().ifPresent(why -> json.object("problem", why.json()));
    sample.newest().ifPresent(status -> json.id("clusterId", status.getHeader().getClusterId()));
    sample
        .up()
        .mapToLong(up -> up.status().getHeader().getRevision())
        .max()
        .ifPresent(revision -> json.integer("revision", revision));
    if (sample.leader() != 0) {
      json.id("leader", sample.leader());
    }
    sample
        .up()
        .max(Comparator.comparingDouble(Up::quotaShare))
        .ifPresent(up -> json.id("fullest", up.member().getID()));
    checkups
        .of(cluster, sample, request.isSet("examine"))
        .ifPresent(checkup -> json.object("checkup", checkup));
    List<Json> members = new ArrayList<>();
    for (MemberSample seen : sample.members()) {
      Json series = monitor.timeline().series(seen.member().getID(), since, sample.millis());
      members.add(member(sample, seen).object("series", series));
    }
    return json.objects("members", members)
        .objects("alarms", sample.alarms().stream().map(Overview::alarm).toList())
        .objects("leaderChanges", monitor.timeline().leaderChanges());
  }

  private static Json alarm(AlarmMember alarm) {
    return new Json().id("member", alarm.getMemberID()).text("type", alarm.getAlarm().name());
  }

  private static Json member(Sample sample, MemberSample seen) {
    Member member = seen.member();
    List<String> alarms =
        sample.alarms().stream()
            .filter(alarm -> alarm.getMemberID() == member.getID())
            .map(alarm -> alarm.getAlarm().name())
            .toList();
    Json json =
        new Json()
            .id("id", member.getID())
            .label("name", member.getName())
            .labels("clientUrls", member.getClientURLsList())
            .labels("peerUrls", member.getPeerURLsList())
            .text("role", role(sample, seen))
            .flag("up", seen instanceof Up)
            .labels("alarms", alarms)
            .labels("errors", List.of());
    switch (seen) {
      case Down down ->
          json.label("reason", down.why().text()).text("reasonCode", down.why().code().label());
      case Up up -> {
        addMetrics(json, up);
        addStatus(json, sample, up.status());
        addSize(json, "quota", (double) up.quotaBytes());
        json.integer("dbSize", up.fileBytes());
        json.integer("counted", up.countedBytes()).labels("errors", errors(sample, up));
      }
    }
    return json;
  }

  private static String role(Sample sample, MemberSample seen) {
    if (seen.member().getIsLearner()) {
      return "learner";
    }
    if (seen instanceof Down) {
      return "unknown";
    }
    return sample.leader() == seen.member().getID() ? "leader" : "follower";
  }

  private static void addStatus(Json json, Sample sample, StatusResponse status) {
    long applied = sample.up().mapToLong(up -> up.status().getRaftAppliedIndex()).max().orElse(0);
    json.label("version", status.getVersion())
        .label("storageVersion", status.getStorageVersion())
        .integer("term", status.getRaftTerm())
        .integer("index", status.getRaftIndex())
        .integer("appliedIndex", status.getRaftAppliedIndex())
        .integer("revision", status.getHeader().getRevision())
        .integer("lag", applied - status.getRaftAppliedIndex())
        .integer("dbSizeInUse", status.getDbSizeInUse());
  }

  /** Every status repeats the alarms of the cluster. They count only if the list has failed. */
  private static List<String> errors(Sample sample, Up up) {
    return up.status().getErrorsList().stream()
        .filter(error -> sample.alarms().isEmpty() || !ALARM.matcher(error).matches())
        .map(error -> ALARM.matcher(error).replaceFirst("the $1 alarm is raised"))
        .distinct()
        .toList();
  }

  private static void addMetrics(Json json, Up up) {
    switch (up.scrape()) {
      case Unread unread -> json.label("metricsReason", unread.why());
      case Read read -> {
        Metrics metrics = read.metrics();
        json.text("product", metrics.quorateVersion().isPresent() ? "quorate" : "etcd")
            .label("productVersion", metrics.quorateVersion().orElse(up.status().getVersion()))
            .flag("callLatencies", metrics.hasCallLatencies());
        addSize(json, "heapUsed", read.heapBytes());
        addSize(json, "heapMax", metrics.value(Metrics.HEAP_MAX));
        addSize(json, "resident", metrics.value(Metrics.RESIDENT));
      }
    }
  }

  private static void addSize(Json json, String name, double bytes) {
    if (bytes > 0) {
      json.integer(name, (long) bytes);
    }
  }
}
