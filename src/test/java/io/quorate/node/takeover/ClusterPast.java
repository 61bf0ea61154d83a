package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.node.takeover.AgingCluster.Member;
import io.quorate.node.takeover.AgingCluster.Release;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Takes an etcd cluster through the events that a seed chooses. */
final class ClusterPast {
  private static final int MEMBERS_MAX = 3;

  private final AgingCluster cluster;
  private final RandomGenerator random;
  private final List<String> events;
  private final List<String> leases = new ArrayList<>();

  /**
   * @param events receives a description of each event
   */
  ClusterPast(AgingCluster cluster, RandomGenerator random, List<String> events) {
    this.cluster = cluster;
    this.random = random;
    this.events = events;
  }

  /** Leaves the cluster running. */
  void compose() throws Exception {
    cluster.flags.add("--snapshot-count=" + oneOf(List.of(10, 40, 100_000)));
    cluster.create(oneOf(List.of(1, 1, MEMBERS_MAX)));
    events.add(cluster.members.size() + " of " + cluster.release + " " + cluster.flags);
    cluster.startEtcd();
    write();
    for (int left = random.nextInt(4, 9); left > 0; left--) {
      switch (random.nextInt(10)) {
        case 0, 1, 2 -> growOrReplace();
        case 3, 4 -> move();
        case 5, 6 -> {
          restore();
          cluster.startEtcd();
        }
        case 7 -> upgrade();
        default -> enableLoginsOrCompact();
      }
      write();
    }
    if (cluster.release == Release.V3_4 && random.nextInt(4) > 0) {
      upgrade();
    }
  }

  void write() {
    leases.add(cluster.ctl("lease grant " + random.nextInt(3_600, 1_000_000)).split(" ", -1)[1]);
    cluster.ctl("put /other/" + leases.size() + " v --lease=" + leases.get(leases.size() - 1));
    cluster.ctl("put /app/" + random.nextInt(5) + " " + "v".repeat(random.nextInt(1, 5_000)));
    cluster.ctl("del /app/" + random.nextInt(5));
  }

  /** Writes with a lease that holds a key of another user, which only some releases permit. */
  void writeWithForeignLease() {
    String txn = "\nput /app/foreign v --lease=" + oneOf(leases) + "\n\n\n";
    cluster.ctlWith(txn, "txn --user=app:a", "permission denied");
  }

  void writeV2Key() throws Exception {
    events.add("v2 key");
    HttpRequest put =
        HttpRequest.newBuilder(URI.create(cluster.voters().get(0).clientUrl + "/v2/keys/k?value=v"))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .version(HttpClient.Version.HTTP_1_1)
            .timeout(WaitLimit.MAX)
            .build();
    assertThat(HttpClient.newHttpClient().send(put, HttpResponse.BodyHandlers.ofString()).body())
        .contains("\"set\"");
  }

  private void growOrReplace() throws IOException {
    cluster.members.stream().filter(member -> member.isLearner).forEach(cluster::promote);
    if (cluster.members.size() == MEMBERS_MAX) {
      events.add("remove");
      cluster.remove(oneOf(cluster.members));
    }
    boolean isLearner = random.nextBoolean();
    events.add(isLearner ? "learner" : "join");
    Member member = cluster.join(isLearner);
    // The WAL also records changes that etcd rejects.
    cluster.add(member.peerUrl, false);
    if (isLearner && random.nextInt(3) > 0) {
      events.add("promote");
      cluster.promote(member);
    }
  }

  private void move() throws IOException {
    events.add("move");
    cluster.move(oneOf(cluster.voters()));
  }

  /** Leaves the cluster stopped. */
  void restore() throws Exception {
    Release by =
        cluster.release.hasV2Api() && random.nextBoolean() ? Release.V3_4 : cluster.release;
    boolean isElsewhere = random.nextBoolean();
    events.add("restore by " + by + (isElsewhere ? " elsewhere" : ""));
    cluster.saveAndKill();
    if (isElsewhere) {
      cluster.create(random.nextInt(1, MEMBERS_MAX + 1));
    }
    cluster.restore(by);
  }

  private void upgrade() throws IOException {
    Release next =
        switch (cluster.release) {
          case V3_4 -> Release.V3_5_EARLY;
          case V3_5_EARLY -> Release.V3_5;
          case V3_5 -> Release.V3_6;
          case V3_6, V3_7 -> Release.V3_7;
        };
    events.add("upgrade to " + next);
    cluster.upgrade(next);
  }

  private void enableLoginsOrCompact() {
    if (cluster.hasLogins) {
      events.add("compact");
      cluster.ctl("compact " + ClusterView.revision(cluster), "has been compacted");
      return;
    }
    events.add("logins");
    for (String name : List.of("root", "app")) {
      cluster.ctl("user add " + name + ":" + name.charAt(0), "already exists");
      cluster.ctl("role add " + name, "already exists");
      cluster.ctl("user grant-role " + name + " " + name);
    }
    cluster.ctl("role grant-permission app readwrite /app/ --prefix");
    cluster.hasLogins = true;
    cluster.ctl("auth enable");
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
