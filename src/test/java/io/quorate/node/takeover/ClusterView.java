package io.quorate.node.takeover;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What etcdctl shows of a cluster, whichever program serves it.
 *
 * @param identity the cluster ID and the members
 * @param data the keys below {@code /}, the leases, and the users with their permissions
 */
record ClusterView(List<String> identity, List<String> data) {
  /**
   * @param past a revision whose keys are included too
   */
  static ClusterView of(AgingCluster cluster, long past) {
    List<String> data = new ArrayList<>();
    for (AgingCluster.Member voter : cluster.voters()) {
      data.add(keys(cluster, "--endpoints=" + voter.clientUrl));
    }
    data.add(keys(cluster, "--rev=" + past));
    for (String lease : cluster.ctl("lease list").lines().skip(1).sorted().toList()) {
      String shown = cluster.ctl("lease timetolive --keys " + lease);
      String[] words = shown.replaceFirst("remaining\\(\\d{4,}s\\)", "").split("[\\[\\]\\s]");
      data.add(Stream.of(words).sorted().toList().toString());
    }
    data.add(cluster.ctl("user list"));
    if (cluster.hasLogins) {
      data.add(cluster.ctl("user get app --detail"));
      data.add(cluster.ctl("get /app/ --prefix --keys-only --user=app:a"));
      data.add(cluster.ctl("get /other/1 --user=app:a", "permission denied"));
      data.add(cluster.ctl("get /app/1 --user=app:wrong", "authentication failed"));
    }
    return new ClusterView(
        Stream.concat(
                Stream.of(header(cluster, "ClusterID")),
                cluster.ctl("member list").lines().sorted())
            .toList(),
        data.stream().distinct().toList());
  }

  private static String keys(AgingCluster cluster, String flag) {
    String json = cluster.ctl("get / --prefix -w json " + flag);
    return json.substring(json.indexOf("\"kvs\""));
  }

  static long revision(AgingCluster cluster) {
    return Long.parseLong(header(cluster, "Revision"));
  }

  private static String header(AgingCluster cluster, String field) {
    return cluster
        .ctl("get none -w fields")
        .replaceFirst("(?s).*\"" + field + "\" : (\\d+).*", "$1");
  }
}
