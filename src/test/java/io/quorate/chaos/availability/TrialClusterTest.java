package io.quorate.chaos.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.platform.process.HostCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only its C library translates errors")
class TrialClusterTest {
  @Test
  void errorsOfMembersAreEvidenceInAnyLanguage() throws IOException {
    List<String> line = new ArrayList<>(List.of("env", "LC_ALL=C.UTF-8", "LANGUAGE=tr"));
    line.addAll(TrialCluster.wrap(List.of("sh", "-c", "echo | cat > /dev/full || :")));
    assertThat(HostCommand.run(WaitLimit.MAX, line)).matches(Outage.DISK_FULL::showsIn);
  }
}
