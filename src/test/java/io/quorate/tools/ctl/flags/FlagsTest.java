package io.quorate.tools.ctl.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlagsTest {
  private static final List<Flag> ALL =
      List.of(
          Flag.text("write-out", "").orLetter("w").by("simple"),
          Flag.isSet("interactive", "").orLetter("i"),
          Flag.number("limit", ""),
          new Flag("endpoints", "", Flag.Kind.LIST, "a:1", ""));

  private final Flags flags = new Flags(ALL);

  private List<String> parse(String... arguments) {
    return flags.parse(List.of(arguments));
  }

  @Test
  void takesFlagsBetweenOtherArguments() {
    assertThat(parse("a", "-iw", "json", "b", "--limit=5", "--", "--limit", "c"))
        .containsExactly("a", "b", "--limit", "c");
    assertThat(flags.argumentsBeforeDash()).isEqualTo(2);
    assertThat(flags.text("write-out")).isEqualTo("json");
    assertThat(flags.isSet("interactive")).isTrue();
    assertThat(flags.number("limit")).isEqualTo(5);
  }

  @Test
  void joinsRepeatedLists() {
    parse("--endpoints=b:1, c:1", "--endpoints", "d:1");
    assertThat(flags.list("endpoints")).containsExactly("b:1", "c:1", "d:1");
  }

  @ParameterizedTest
  @CsvSource({
    "--nothing, unknown flag: --nothing",
    "-x, unknown shorthand flag: ''x'' in -x",
    "--limit, flag needs an argument: --limit",
    "-w, flag needs an argument: ''w'' in -w",
    "--=x, bad flag syntax: --=x",
    "--interactive=2, 'strconv.ParseBool: parsing \"2\": invalid syntax'"
  })
  void refusesWithTheTextOfPflag(String argument, String why) {
    assertThatThrownBy(() -> parse(argument)).hasMessageContaining(why.replace("''", "'"));
  }

  @Test
  void variablesReplaceMissingFlagsOnly() {
    List<String> warnings = new ArrayList<>();
    Map<String, String> variables =
        Map.of("ETCDCTL_WRITE_OUT", "json", "ETCDCTL_API", "3", "ETCDCTL_LIMIT", "many");
    Environment.apply(
        flags, ALL, variables, Set.of(), (message, variable) -> warnings.add(variable));
    assertThat(flags.text("write-out")).isEqualTo("json");
    assertThat(flags.number("limit")).isZero();
    assertThat(warnings).containsExactlyInAnyOrder("ETCDCTL_API=3", "ETCDCTL_LIMIT=many");
    assertThatThrownBy(
            () -> Environment.apply(flags, ALL, variables, Set.of(), (message, variable) -> {}))
        .hasMessageContaining("ETCDCTL_WRITE_OUT is shadowed by --write-out");
  }
}
