package io.quorate.server.ops.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The kustomize component has a copy of the rules, without their links to the runbook. */
class BackupAlertsTest {
  @Test
  void kustomizeHasTheSameRulesAsTheChart() throws IOException {
    List<JsonNode> expected = backupRules("k8s/chart/files/alerts.yml");
    expected.forEach(rule -> ((ObjectNode) rule.get("annotations")).remove("runbook"));

    assertThat(backupRules("k8s/components/backup-alert/rules.yaml"))
        .isNotEmpty()
        .isEqualTo(expected);
  }

  private static List<JsonNode> backupRules(String file) throws IOException {
    return YamlFile.read(Path.of(file)).findParents("alert").stream()
        .filter(rule -> rule.get("alert").asString().startsWith("QuorateBackup"))
        .toList();
  }
}
