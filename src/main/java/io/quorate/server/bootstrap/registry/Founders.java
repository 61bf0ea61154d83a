package io.quorate.server.bootstrap.registry;

import io.quorate.base.BadValueException;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * The founders in the registry, the earliest first: those that count if more have registered than
 * the cluster has members. Errors are those of etcd.
 *
 * @param size how many members the cluster begins with
 * @param all the registered founders
 */
record Founders(int size, List<Founder> all) {
  /**
   * One founder.
   *
   * @param key its key in the registry
   * @param urls its peer URLs, as in {@code --initial-cluster}
   * @param createRevision when it registered
   */
  record Founder(String key, String urls, long createRevision) {}

  /** Sorts the founders. */
  Founders {
    all = all.stream().sorted(Comparator.comparingLong(Founder::createRevision)).toList();
  }

  /** The size that {@code text}, a value in the registry, says. */
  static int sizeOf(String text) throws StartException {
    try {
      int size = Integer.parseInt(text);
      if (size > 0) {
        return size;
      }
    } catch (NumberFormatException e) {
      // The same error as for a number that is not positive.
    }
    throw refused("discovery: size key is bad");
  }

  static StartException refused(String why) {
    return new StartException(
        "failed to join discovery cluster ("
            + why
            + "); to form a new cluster, start its members with distinct names and a new"
            + " --discovery-token, after putting their number at"
            + " /_etcd/registry/TOKEN/_config/size");
  }

  private List<Founder> first() {
    return all.subList(0, Math.min(size, all.size()));
  }

  /** Whether the founder with {@code key} has registered, with these {@code urls}. */
  boolean has(String key, String urls) {
    return all.stream().anyMatch(each -> each.key().equals(key) && each.urls().equals(urls));
  }

  boolean isComplete() {
    return all.size() >= size;
  }

  /** Refuses the founder with {@code key} if others were early enough to fill the cluster. */
  void checkRoomFor(String key) throws StartException {
    if (isComplete() && first().stream().noneMatch(each -> each.key().equals(key))) {
      throw refused("discovery: cluster is full");
    }
  }

  /** The peer URLs of the members by name, once the cluster is complete. */
  SortedMap<String, List<EtcdUrl>> initialCluster() throws StartException {
    String text = first().stream().map(Founder::urls).collect(Collectors.joining(","));
    SortedMap<String, List<EtcdUrl>> cluster;
    try {
      cluster = EtcdUrl.parseCluster(text);
    } catch (BadValueException e) {
      throw refused("discovery: invalid peer URL");
    }
    if (cluster.size() != size) {
      throw refused("members have the same name: " + text);
    }
    Set<String> urls = new HashSet<>();
    for (List<EtcdUrl> each : cluster.values()) {
      for (EtcdUrl url : each) {
        if (!urls.add(url.text())) {
          throw new StartException("discovery cluster " + text + " has duplicate url");
        }
      }
    }
    return cluster;
  }
}
