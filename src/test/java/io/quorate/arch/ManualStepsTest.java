package io.quorate.arch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual shows exactly the steps that the scripts of {@code compat/kubernetes} run. */
class ManualStepsTest {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```\\w+\n(.*?)^ *```$");

  /** {@code kubeadm-migrate} has its own command, for its ports and both directions. */
  @Test
  void eachBlockOfThePageOnKubeadmIsAFile() throws IOException {
    assertThat(blocksWithout("utl migrate", page("kubeadm")))
        .containsExactlyInAnyOrderElementsOf(files("kubeadm").values());
  }

  /** The script sets the variables of the first block to its own values. */
  @Test
  void eachSectionOfThePageOnBitnamiIsAFile() throws IOException {
    Map<String, String> steps = new TreeMap<>();
    for (String section : page("bitnami").split("\n## ")) {
      String title = section.substring(0, section.indexOf('\n'));
      String file = title.toLowerCase(Locale.ROOT).replace(' ', '-') + ".sh";
      for (String block : blocksWithout("old_chart=", section)) {
        steps.merge(file, block, String::concat);
      }
    }
    assertThat(steps).containsExactlyEntriesOf(files("bitnami"));
  }

  private static List<String> blocksWithout(String text, String markdown) {
    return BLOCK
        .matcher(markdown)
        .results()
        .map(block -> block.group(2).indent(-block.group(1).length()))
        .filter(block -> !block.contains(text))
        .toList();
  }

  private static String page(String name) throws IOException {
    return Files.readString(Path.of("docs/operate", name + ".md"));
  }

  private static Map<String, String> files(String page) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    try (Stream<Path> files = Files.list(Path.of("compat/kubernetes/manual", page))) {
      for (Path file : files.toList()) {
        texts.put(file.getFileName().toString(), Files.readString(file));
      }
    }
    return texts;
  }
}
