package io.quorate.node.datadir;

import io.quorate.base.GoText;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.net.urls.UrlComparison;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The checks of {@code --initial-cluster} against the other flags of a member. A member that
 * restarts skips them.
 */
public final class InitialClusterCheck {
  private InitialClusterCheck() {}

  /**
   * Refuses what etcd refuses for a member {@code name} that joins {@code cluster}, which has the
   * peer URLs by name.
   */
  public static void checkExisting(String name, Map<String, List<EtcdUrl>> cluster)
      throws DataDirException {
    urlsOf(name, cluster);
    checkRepeated(cluster);
  }

  /** The same for a new cluster; {@code advertised} are the peer URLs of the member. */
  public static void checkNew(
      String name, Map<String, List<EtcdUrl>> cluster, List<EtcdUrl> advertised)
      throws DataDirException {
    checkAdvertised(name, urlsOf(name, cluster), advertised);
    checkRepeated(cluster);
  }

  private static List<EtcdUrl> urlsOf(String name, Map<String, List<EtcdUrl>> cluster)
      throws DataDirException {
    List<EtcdUrl> own = cluster.get(name);
    if (own == null) {
      throw new DataDirException(
          "couldn't find local name "
              + GoText.quote(name)
              + " in the initial cluster configuration");
    }
    return own;
  }

  private static void checkAdvertised(String name, List<EtcdUrl> listed, List<EtcdUrl> advertised)
      throws DataDirException {
    String why =
        new UrlComparison().difference(EtcdUrl.texts(advertised), EtcdUrl.texts(listed)).orElse("");
    if (why.isEmpty()) {
      return;
    }
    List<String> missing = subtract(listed, advertised);
    if (!missing.isEmpty()) {
      throw new DataDirException(
          "--initial-cluster has "
              + String.join(",", missing.stream().map(url -> name + "=" + url).toList())
              + " but missing from --initial-advertise-peer-urls="
              + EtcdUrl.join(advertised)
              + " ("
              + why
              + ")");
    }
    List<String> unlisted = subtract(advertised, listed);
    String asked = pairs(Map.of(name, advertised));
    if (!unlisted.isEmpty()) {
      throw new DataDirException(
          "--initial-advertise-peer-urls has "
              + String.join(",", unlisted)
              + " but missing from --initial-cluster="
              + asked);
    }
    // Both have the same URLs, but one of them is listed twice.
    throw new DataDirException(
        "failed to resolve "
            + EtcdUrl.join(advertised)
            + " to match --initial-cluster="
            + asked
            + " ("
            + why
            + ")");
  }

  private static List<String> subtract(List<EtcdUrl> some, Collection<EtcdUrl> others) {
    return EtcdUrl.texts(some.stream().filter(url -> !others.contains(url)).toList());
  }

  private static void checkRepeated(Map<String, List<EtcdUrl>> cluster) throws DataDirException {
    Set<String> seen = new HashSet<>();
    for (List<EtcdUrl> urls : cluster.values()) {
      for (EtcdUrl url : urls) {
        if (!seen.add(url.text())) {
          throw new DataDirException("initial cluster " + pairs(cluster) + " has duplicate url");
        }
      }
    }
  }

  private static String pairs(Map<String, List<EtcdUrl>> cluster) {
    List<String> pairs = new ArrayList<>();
    cluster.forEach((name, urls) -> urls.forEach(url -> pairs.add(name + "=" + url)));
    pairs.sort(null);
    return String.join(",", pairs);
  }
}
