package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import picocli.CommandLine;

class BackupManifestTest {
  private static Object at(Object node, String... keys) {
    Object found = node;
    for (String key : keys) {
      found = found instanceof List<?> list ? list.get(0) : found;
      found = ((Map<?, ?>) found).get(key);
      assertThat(found).as(key).isNotNull();
    }
    return found;
  }

  @Test
  void cronJobHasFlagsThatExist() throws IOException {
    Object job =
        new Yaml(new SafeConstructor(new LoaderOptions()))
            .load(Files.readString(Path.of("k8s/components/backup/cron-job.yaml")));
    Object pod = at(job, "spec", "jobTemplate", "spec", "template", "spec");
    List<String> args =
        ((List<?>) at(pod, "containers", "args")).stream().map(String::valueOf).toList();
    assertThat(args).startsWith("utl", "backup");
    CommandLine.ParseResult parsed =
        UtlMain.commandLine().parseArgs(args.subList(1, args.size()).toArray(String[]::new));
    assertThat(parsed.subcommand().matchedOptions()).hasSize(args.size() - 2);
  }
}
