package io.quorate.server.config;

import io.quorate.base.GoText;
import io.quorate.net.discovery.PodOrdinals;
import io.quorate.net.urls.EtcdUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The pods of the Kubernetes StatefulSet that a member belongs to. They are called {@code NAME-0},
 * {@code NAME-1} and so on, and their peer URLs differ only in that name. So each member can derive
 * the URLs of all others, whatever the number of replicas.
 *
 * @param name the name of the StatefulSet
 * @param ordinal the ordinal of this member's pod
 * @param advertised the peer URLs of this member; each host begins with the name of the pod
 */
public record StatefulSetPods(String name, int ordinal, List<EtcdUrl> advertised) {
  /** Enough for every cluster size. */
  private static final int ORDINAL_DIGITS_MAX = 4;

  private static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,3}");

  /** Copies the list. */
  public StatefulSetPods {
    advertised = List.copyOf(advertised);
  }

  /**
   * The pods of the StatefulSet {@code name}, to which the member {@code pod} belongs.
   *
   * @throws ConfigException when the name or a URL of the member does not fit to a pod of that
   *     StatefulSet
   */
  static StatefulSetPods of(String name, String pod, List<EtcdUrl> advertised)
      throws ConfigException {
    String prefix = name + "-";
    OptionalInt ordinal =
        pod.startsWith(prefix) ? number(pod.substring(prefix.length())) : OptionalInt.empty();
    if (ordinal.isEmpty()) {
      throw ConfigException.verify(
          "--stateful-set is "
              + GoText.quote(name)
              + ", but --name is "
              + GoText.quote(pod)
              + ", which is not one of its pods "
              + name
              + "-0, "
              + name
              + "-1, ...");
    }
    for (EtcdUrl url : advertised) {
      if (!url.host().equals(pod) && !url.host().startsWith(pod + ".")) {
        throw ConfigException.verify(
            "--stateful-set needs URLs that begin with the name of the pod, but"
                + " --initial-advertise-peer-urls has "
                + url);
      }
    }
    return new StatefulSetPods(name, ordinal.getAsInt(), advertised);
  }

  private static OptionalInt number(String text) {
    return text.length() <= ORDINAL_DIGITS_MAX && ORDINAL.matcher(text).matches()
        ? OptionalInt.of(Integer.parseInt(text))
        : OptionalInt.empty();
  }

  public String podName(int of) {
    return name + "-" + of;
  }

  /** The peer URLs of the pod with ordinal {@code of}, sorted by text. */
  public List<EtcdUrl> urls(int of) {
    String own = podName(ordinal);
    return advertised.stream()
        .map(url ->
            url.withHostAndPort(podName(of) + url.host().substring(own.length()), url.port()))
        .sorted(EtcdUrl.BY_TEXT)
        .toList();
  }

  /**
   * The ordinal of the pod with {@code peerUrls}; empty if they are not those of a pod of this
   * StatefulSet.
   */
  public OptionalInt ordinalOf(List<String> peerUrls) {
    Pattern pod = Pattern.compile("//" + Pattern.quote(name) + "-([0-9]{1,4})[.:/]");
    for (String url : peerUrls) {
      Matcher found = pod.matcher(url);
      if (!found.find() || !ORDINAL.matcher(found.group(1)).matches()) {
        continue;
      }
      int other = Integer.parseInt(found.group(1));
      boolean same = EtcdUrl.texts(urls(other)).equals(peerUrls.stream().sorted().toList());
      return same ? OptionalInt.of(other) : OptionalInt.empty();
    }
    return OptionalInt.empty();
  }

  /** The peer URLs of the other pods, if the StatefulSet has those with {@code ordinals}. */
  public List<String> others(PodOrdinals ordinals) {
    List<String> others = new ArrayList<>();
    for (int i = ordinals.first(); i < ordinals.end(); i++) {
      if (i != ordinal) {
        others.addAll(EtcdUrl.texts(urls(i)));
      }
    }
    return others;
  }
}
