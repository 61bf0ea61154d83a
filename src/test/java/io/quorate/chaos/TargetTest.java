package io.quorate.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TargetTest {
  @Test
  void namesEndpointsThatHaveNoName() {
    Target.External target =
        Target.External.parse("http://a:1, b=http://b:1,http://c:1", "hook -v");
    assertThat(target.endpoints())
        .containsExactly(
            Map.entry("m1", "http://a:1"),
            Map.entry("b", "http://b:1"),
            Map.entry("m3", "http://c:1"));
    assertThat(target.hook()).containsExactly("hook", "-v");
    assertThat(target.toFlags())
        .containsEntry("--endpoints", "m1=http://a:1,b=http://b:1,m3=http://c:1")
        .containsEntry("--hook", "hook -v");
  }

  @Test
  void parsesItsOwnFlags() {
    Target.External target = Target.External.parse("http://a:1", "");
    assertThat(
            Target.External.parse(
                target.toFlags().get("--endpoints"), target.toFlags().get("--hook")))
        .isEqualTo(target);
  }

  @Test
  void refusesInvalidEndpoints() {
    for (String text : List.of("", "a=", "a=http://x,a=http://y,http://z", "http://a,http://b")) {
      assertThatThrownBy(() -> Target.External.parse(text, ""))
          .as(text)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> new Target.Local(List.of("etcd"), 4, false))
        .hasMessage("--members must be 1, 3, 5 or 7, not 4");
  }

  @Test
  void aReplayKeepsPathsWithSpaces() {
    List<String> command = List.of("/My Projects/quorate", "serve");
    String program = new Target.Local(command, 3, false).toFlags().get("--program");
    assertThat(RunCommand.command(program)).isEqualTo(command);
    String hook = new Target.External(Map.of("m1", "http://a"), command).toFlags().get("--hook");
    assertThat(Target.External.parse("http://a", hook).hook()).isEqualTo(command);
  }
}
