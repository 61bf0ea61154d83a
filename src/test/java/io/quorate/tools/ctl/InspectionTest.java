package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.RawText;
import io.quorate.client.Client;
import io.quorate.client.Put;
import io.quorate.embedded.Quorate;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.Stages;
import io.quorate.testkit.SystemError;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ls}, {@code history}, {@code usage} and {@code top}. */
@Tag("slow")
class InspectionTest {
  private static final String ODD = RawText.of(new byte[] {'o', '/', 0x1b, '[', '\n', (byte) 0xff});
  private static final String ODD_SHOWN = "o/\\x1b[\\n\\xff";

  @AutoClose private static Quorate server;
  private static String endpoint;

  @BeforeAll
  static void fill() {
    server = Quorate.start();
    endpoint = server.endpoints().get(0).toString();
    ok("put", "app/config", "{\"a\":1}");
    ok("del", "app/config");
    ok("put", "app/config", "{\"a\":2}");
    ok("put", "app/jobs/1", "x".repeat(59) + "\u00e4".repeat(1000));
    ok("put", "app/jobs/2", "");
    ok("put", ODD, ODD);
    try (Client client = Client.at(endpoint).open()) {
      IntStream.range(1000, 2100)
          .mapToObj(i -> client.put(Put.of("z/" + i, i == 1000 ? "k8s:enc:aescbc:v1:key1:x" : "")))
          .toList()
          .forEach(Stages::get);
    }
  }

  private static String ok(String... arguments) {
    CtlRun result = CtlRun.of(endpoint, arguments);
    assertThat(result.exit()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  void listsOneLevelOrSearches() {
    assertThat(ok("ls")).isEqualTo("app/\no/\nz/\n");
    assertThat(ok("ls", "app/", "--rev=2")).isEqualTo("app/config\n");
    assertThat(ok("ls", "app/", "--separator=o")).isEqualTo("app/co\napp/jo\n");
    assertThat(ok("ls", "--search=JOBS", "-i")).isEqualTo("app/jobs/1\napp/jobs/2\n");
    assertThat(ok("ls", "--search=JOBS")).isEmpty();
    assertThat(ok("ls", "-l", "app/"))
        .isEqualTo(
            """
            SIZE  VERSION  CREATED  MODIFIED  LEASE  KEY
             7 B        1        4         4      -  app/config
               -        -        -         -      -  app/jobs/
            """);
  }

  @Test
  void joinsPagesUpToTheLimit() {
    assertThat(ok("ls", "z/").lines()).hasSize(1100).doesNotHaveDuplicates();
    assertThat(ok("ls", "z/", "-l", "--limit=1050").lines()).hasSize(1051);
    assertThat(ok("ls", "z/", "--limit=1050", "-w", "json"))
        .hasLineCount(1)
        .containsOnlyOnce("\"header\"")
        .doesNotContain("}{", ",,")
        .containsPattern("}],\"next\":\"[^\"]+\"}\n$");
    assertThat(ok("ls", "none", "-w", "json")).endsWith("},\"children\":[]}\n");
  }

  @Test
  void listsTheHistory() {
    assertThat(ok("history", "app/config").replaceAll(" +(20..-\\S+|TIME)", "  TIME"))
        .isEqualTo(
            """
            REVISION  TIME  VERSION  SIZE  LEASE  VALUE
                   4  TIME        1   7 B      -  {"a":2}
                   3  TIME        -     -      -  (deleted)
                   2  TIME        1   7 B      -  {"a":1}
            """);
    assertThat(ok("history", "app/jobs/1")).endsWith("  " + "x".repeat(59) + "…\n");
    assertThat(ok("history", "app/config", "--decode", "--limit=1"))
        .endsWith("JSON\n    {\n      \"a\": 2\n    }\n\n");
    assertThat(ok("history", "app/config", "--rev=3", "--keys-only", "-w", "json"))
        .contains(
            "\"mod_revision\":3},\"deleted\":true,\"unix_seconds\":",
            "\"version\":1},\"value_bytes\":7,");
    assertThat(CtlRun.of(endpoint, "history", "none").err()).isEqualTo("The key has no history.\n");
  }

  @Test
  void describesAValueOfKubernetesInsteadOfItsFirstBytes() {
    assertThat(ok("history", "z/1000")).endsWith("  (encrypted by aescbc v1 with key1)\n");
  }

  @Test
  void addsUpTheSpace() {
    assertThat(ok("usage", "app/", "--limit=1"))
        .containsPattern("KEYS +LIVE +HISTORY +SHARE +PREFIX\n +2 +2.1 kB +0 B +9\\d% +app/jobs/\n")
        .containsPattern("\n +1 +17 B +\\d+ B +\\d% +\\(other\\)\n +3 .* 100% +\\(total\\)\n")
        .containsPattern("LARGEST KEYS\n2.1 kB +1 +app/jobs/1\n")
        .contains(" ago at revision 1107; it took ");
    assertThat(ok("usage", "app/jobs/")).contains("app/jobs/ (keys at this level)\n");
    assertThat(ok("usage", "--depth=2", "-w", "json")).contains("\"total\":{\"keys\":1104,");
  }

  @Test
  void countsAMemberWithTwoNamesOnce() {
    ok("top", "--window=0s");
    ok("get", "hot/key");
    CtlRun result =
        CtlRun.of(endpoint + "," + endpoint.replace("http://", ""), "top", "--window=200ms");
    assertThat(result.out()).containsOnlyOnce("(last ").contains("  hot/\n", "KV/Range\n");
    assertThat(ok("top", "--cluster", "--window=0s", "-w", "json"))
        .startsWith("[{\"endpoint\":\"" + endpoint + "\",\"header\":");
  }

  @Test
  void escapesKeysAndValues() {
    ok("top", "--window=0s");
    ok("get", ODD + "/");
    for (List<String> command :
        List.of(
            List.of("ls", "o/"),
            List.of("ls", "-l", "--search=" + ODD),
            List.of("history", ODD),
            List.of("usage", "o/"),
            List.of("top", "--window=0s", "--limit=100"))) {
      assertThat(ok(command.toArray(String[]::new))).contains(ODD_SHOWN).doesNotContain("\u001b");
    }
    assertThat(ok("history", ODD, "--decode")).doesNotContain("\u001b", "\ufffd");
    assertThat(ok("ls", "o", "--hex")).isEqualTo("\\x6f\\x2f\n");
  }

  @Test
  void namesAnEndpointThatDoesNotRespond() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      for (String command : List.of("ls", "usage", "top")) {
        CtlRun result = CtlRun.of(address, command, "--command-timeout=200ms");
        assertThat(result.exit()).isEqualTo(1);
        assertThat(result.err()).contains(address, "context deadline exceeded");
      }
    }
  }

  @Test
  void namesARangeOfAllKeysAndADeadMember() throws Exception {
    ok("top", "--window=0s");
    ok("get", "", "--prefix", "--limit=1");
    String dead = "http://127.0.0.1:" + FreePorts.find(1).get(0);
    CtlRun result = CtlRun.of(endpoint + "," + dead, "top", "--window=0s", "--limit=100");
    assertThat(result.out()).contains("  (all keys)\n");
    assertThat(result.err())
        .contains(dead + ": " + SystemError.ECONNREFUSED.text())
        .hasLineCount(1);
  }

  @Test
  void refusesBadArguments() {
    for (String line :
        List.of(
            "ls a b",
            "ls --limit=-1",
            "ls --separator=",
            "ls -i",
            "history",
            "history a --decode --keys-only",
            "history a --decode --hex",
            "usage --depth=-1",
            "top a",
            "top --limit=0",
            "top --window=1h")) {
      assertThat(CtlRun.of(endpoint, line.split(" ")).exit()).as(line).isEqualTo(128);
    }
    assertThat(CtlRun.of(endpoint, "ls", "-w", "fields").err()).contains("fields not supported");
  }

  @Test
  void keepsTheAbbreviationsOfEtcdctl() {
    Map.of("t", "txn", "us", "user", "h", "help", "hist", "history", "usa", "usage")
        .forEach((typed, name) -> assertThat(ok(typed, "--help")).contains("quorate ctl " + name));
    assertThat(CtlRun.of(endpoint, "histroy").err()).contains("Did you mean this?\n\thistory\n");
  }
}
