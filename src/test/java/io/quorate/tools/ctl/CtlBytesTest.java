package io.quorate.tools.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.quorate.base.RawText;
import io.quorate.base.WaitLimit;
import io.quorate.embedded.Quorate;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.Session.Standard;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bytes that are not UTF-8. In the strings of this test each character is one byte. */
class CtlBytesTest {
  @AutoClose private static Quorate member;

  @BeforeAll
  static void start() {
    member = Quorate.start();
  }

  private static String ctl(String line, String input) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CtlMain.execute(
        new Standard(
            new ByteArrayInputStream(input.getBytes(ISO_8859_1)),
            new Output(out),
            new Output(out),
            Map.of(
                "ETCDCTL_ENDPOINTS",
                member.endpoints().get(0).toString(),
                "ETCDCTL_COMMAND_TIMEOUT",
                "60s")),
        Stream.of(line.split(" "))
            .map(word -> RawText.of(word.getBytes(ISO_8859_1)))
            .toArray(String[]::new));
    return out.toString(ISO_8859_1);
  }

  private static String ctl(String line) {
    return ctl(line, "");
  }

  @Test
  void keysAndValuesKeepThem() {
    String lease = ctl("lease grant 600").split(" ")[1];
    ctl("put a\u00fe \u00ff --lease " + lease);
    ctl("put a\u00ff other");
    assertThat(ctl("get --hex --prefix a\u00fe")).isEqualTo("\\x61\\xfe\n\\xff\n");
    assertThat(ctl("lease timetolive --keys " + lease)).endsWith("keys([a\u00fe])\n");
    assertThat(ctl("del --range a\u00fe a\u00ff")).isEqualTo("1\n");
  }

  @Test
  void transactionsKeepThemPlainAndEscaped() {
    ctl("put b\u00fe \u00ff");
    String txn = "value(\"b\u00fe\") = \"\\xff\"\n\nput \"c\\xfd\" \u00fc\n\n\n";
    assertThat(ctl("txn", txn)).startsWith("SUCCESS");
    assertThat(ctl("get --prefix c")).isEqualTo("c\u00fd\n\u00fc\n");
  }

  @Test
  void decodingEscapesThemAndIndentsJson() {
    ctl("put e\u00fe\033 {\"a\":[1.0]}");
    assertThat(ctl("get --prefix e")).isEqualTo("e\u00fe\033\n{\"a\":[1.0]}\n");
    String json = "{\n  \"a\": [\n    1.0\n  ]\n}\n";
    assertThat(ctl("get --decode --prefix e")).isEqualTo("e\\xfe\\x1b\n" + json);
    assertThat(ctl("get --decode --prefix e --print-value-only")).isEqualTo(json);
  }

  @Test
  void watchesDecodeToo() {
    String put = ctl("put f {\"a\":1} -w fields");
    String revision = put.replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1");
    // The failure of the program ends the watch.
    assertThat(ctl("watch --decode f --rev " + revision + " -- false"))
        .startsWith("PUT\nf\n{\n  \"a\": 1\n}\n");
  }

  @ParameterizedTest
  @CsvSource({"get k --decode --hex", "get k --decode -w json", "watch k --decode -w fields"})
  void decodingIsOnlyForPeople(String line) {
    assertThat(assertTimeoutPreemptively(WaitLimit.MAX, () -> ctl(line)))
        .isEqualTo("Error: --decode is only for `--write-out=simple`, and not for `--hex`\n");
  }

  @Test
  void permissionsKeepThem() {
    ctl("role add r");
    ctl("role grant-permission r read --prefix d\u00fe");
    assertThat(ctl("role get r")).contains("\t[d\u00fe, d\u00ff) (prefix d\u00fe)\n");
  }

  @ParameterizedTest
  @CsvSource({
    "user add u:\u00ff, an argument",
    "user add u --interactive=false, the password",
    "user add u --new-user-password \u00ff, --new-user-password",
    "role grant-permission \u00ff read k, the role",
    "get k --user u:\u00ff, --user",
    "get k --cacert \u00ff, --cacert",
    "snapshot save /nonexistent/\u00ff, an argument",
    "lock \u00ff, an argument",
    "elect \u00ff p, the name"
  })
  void namesAndPasswordsAndPathsRefuseThem(String line, String what) {
    // Unless they are refused, lock and elect do not return.
    assertThat(assertTimeoutPreemptively(WaitLimit.MAX, () -> ctl(line, "\u00ff\n")))
        .isEqualTo("Error: " + what + " is not valid UTF-8\n");
  }
}
