package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The metrics of etcd, as {@code compat/metrics.txt} lists them. */
final class EtcdMetrics {
  private static final Path LIST = Path.of("compat/metrics.txt");

  /** The upper bound of a bucket, which every histogram has. */
  private static final String BOUND = "le";

  /** Families whose labels come with their first sample, after something has failed. */
  private static final Set<String> OF_FAILURES =
      Set.of("etcd_debugging_server_alarms", "etcd_server_learner_promote_failures");

  /**
   * A family of metrics.
   *
   * @param absence why Quorate does not have it; empty if it does
   */
  record Family(String type, String name, List<String> labels, String absence) {
    private static Family parse(String line) {
      String[] halves = line.split(": ", 2);
      List<String> words = List.of(halves[0].split(" "));
      return new Family(
          words.get(0),
          words.get(1),
          words.subList(2, words.size()),
          halves.length == 1 ? "" : halves[1]);
    }
  }

  private final TreeMap<String, Family> families = new TreeMap<>();

  EtcdMetrics() throws IOException {
    for (String line : Files.readAllLines(LIST)) {
      if (!line.startsWith("#")) {
        Family family = Family.parse(line);
        families.put(family.name(), family);
      }
    }
  }

  /** Checks that {@code page} of Quorate has the listed metrics, and no other of etcd. */
  void checkQuorate(ScrapedMetrics page) {
    Set<String> expected = new TreeSet<>();
    for (Family family : families.values()) {
      if (family.absence().isEmpty()) {
        expected.add(family.name());
      }
    }
    Set<String> found = new TreeSet<>(page.names());
    found.removeIf(name -> name.startsWith("quorate_") || name.startsWith("jvm_"));
    assertThat(found).isEqualTo(expected);
    found.forEach(name -> checkFamily(name, page));
  }

  /** Checks that the list has all metrics on {@code page} of etcd. */
  void checkEtcd(ScrapedMetrics page) {
    assertThat(families.keySet()).containsAll(page.names());
    page.names().forEach(name -> checkFamily(name, page));
  }

  private void checkFamily(String name, ScrapedMetrics page) {
    Family family = families.get(name);
    assertThat(page.type(name)).as(name).isEqualTo(family.type());
    if (!page.samplesOf(name).isEmpty()) {
      Set<String> labels = page.labelsOf(name);
      labels.remove(BOUND);
      assertThat(labels).as(name).containsExactlyElementsOf(family.labels());
    }
  }

  /** Checks that members which know each other have samples of every metric. */
  void checkSamples(ScrapedMetrics cluster) {
    for (Family family : families.values()) {
      if (family.absence().isEmpty() && !OF_FAILURES.contains(family.name())) {
        assertThat(cluster.samplesOf(family.name())).as(family.name()).isNotEmpty();
      }
    }
  }
}
