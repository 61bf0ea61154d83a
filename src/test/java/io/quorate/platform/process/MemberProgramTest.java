package io.quorate.platform.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class MemberProgramTest {
  private static MemberProgram printing(String text) throws IOException {
    return MemberProgram.of(List.of("sh", "-c", "printf '" + text + "'"));
  }

  @Test
  void distinguishesQuorateFromEtcd() throws IOException {
    MemberProgram quorate = printing("etcd Version: 3.7.3\\nQuorate Version: 0.1.0\\n");
    assertThat(quorate.kind()).isEqualTo(MemberProgram.Kind.QUORATE);
    assertThat(quorate.title()).isEqualTo("Quorate 0.1.0");
    MemberProgram etcd = printing("etcd Version: 3.7.3\\nGit SHA: x\\n");
    assertThat(etcd.kind()).isEqualTo(MemberProgram.Kind.ETCD);
    assertThat(etcd.title()).isEqualTo("etcd 3.7.3");
  }

  @Test
  void refusesOtherPrograms() {
    assertThatThrownBy(() -> printing("consul 1.0"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is neither Quorate nor etcd, --version says: consul 1.0");
    assertThatThrownBy(() -> MemberProgram.of(List.of("sh", "-c", "echo no >&2; exit 7")))
        .hasMessageContaining("status 7: no");
    assertThatThrownBy(() -> MemberProgram.of(List.of("a program that is not there")))
        .isInstanceOf(IOException.class);
  }

  @Test
  void theDefaultIsTheLauncherUnlessAPropertyNamesAnother() {
    Properties system = new Properties();
    assertThat(MemberProgram.defaultLine(system)).isEmpty();
    system.setProperty("quorate.launcher", "/My Projects/quorate");
    assertThat(MemberProgram.defaultLine(system)).isEqualTo("'/My Projects/quorate' serve");
    system.setProperty("quorate.program", "x serve");
    assertThat(MemberProgram.defaultLine(system)).isEqualTo("x serve");
  }
}
