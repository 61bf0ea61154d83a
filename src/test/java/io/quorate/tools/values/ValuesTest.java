package io.quorate.tools.values;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.storage.values.ObjectKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ValuesTest {
  private static Bytes raw(String bytes) {
    return Bytes.wrap(bytes.getBytes(ISO_8859_1));
  }

  private static Decoded decode(String text) {
    return Values.decode(Bytes.utf8(text));
  }

  @Test
  void indentsJsonAndChangesNothingElse() {
    Decoded json =
        decode(
            " {\"z\":18446744073709551617,\"a\":[1.10,-0E+2,{ },[]],\"z\":\"\\u0041\\\", ä\"}\n");
    assertThat(json.format()).isEqualTo(Format.JSON);
    assertThat(json.text())
        .isEqualTo(
            """
            {
              "z": 18446744073709551617,
              "a": [
                1.10,
                -0E+2,
                {},
                []
              ],
              "z": "\\u0041\\", ä"
            }\
            """);
  }

  @Test
  void escapesInJsonWhatDoesNotPrint() {
    assertThat(decode("[\"\u009b\u202e\udb40\udc41\"]").text())
        .isEqualTo("[\n  \"\\u009b\\u202e\\udb40\\udc41\"\n]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "42",
        "{\"a\":1,}",
        "[1,]",
        "[,1]",
        "[01]",
        "[1 2]",
        "{} {}",
        "{\"a\"}",
        "[\"\\x\"]",
        "[\"\\u12g4\"]",
        "[\"a\tb\"]",
        "[\"open",
        "error: one line",
        "Dear reader:\nthis is <b>prose</b>\n",
        "C:\\dir \"日本\" 🙂"
      })
  void leavesOtherTextAsItIs(String text) {
    assertThat(decode(text)).isEqualTo(new Decoded(Format.TEXT, "text", text, false));
  }

  @Test
  void recognizesYaml() {
    String yaml = "# settings\nport: 80\n\nhosts:\n- a\n- b:\n    c: d\n";
    assertThat(decode(yaml)).isEqualTo(new Decoded(Format.YAML, "YAML", yaml, false));
  }

  @Test
  void escapesTextThatATerminalWouldObey() {
    Bytes value = Bytes.utf8("a long line with \033[2J and \u202e\r\n").concat(raw("\u00ff"));
    assertThat(Values.decode(value).text())
        .isEqualTo("a long line with \\x1b[2J and \\u202e\\r\n\\xff");
  }

  @Test
  void showsBinaryValuesInHex() {
    assertThat(Values.decode(raw("\0\1\u00ff0123456789abcde")).text())
        .isEqualTo(
            """
            00000000  00 01 ff 30 31 32 33 34 35 36 37 38 39 61 62 63  |...0123456789abc|
            00000010  64 65                                            |de|\
            """);
  }

  @Test
  void showsAKeyInOneLine() {
    assertThat(Values.line(Bytes.utf8("/ä \"b\"\n\t\\n\u2066").concat(raw("\u00c3"))))
        .isEqualTo("/ä \"b\"\\n\\t\\\\n\\u2066\\xc3");
  }

  @Test
  void showsTheWantedFormatOnlyIfItIsPossible() {
    Bytes json = Bytes.utf8("{\"a\":[1]}");
    assertThat(Values.decode(json, Format.TEXT).text()).isEqualTo("{\"a\":[1]}");
    assertThat(Values.decode(json, Format.YAML).text()).isEqualTo("a:\n- 1");
    assertThat(Values.decode(json, Format.HEX).text()).startsWith("00000000  7b 22");
    assertThat(Values.decode(json, Format.KUBERNETES).format()).isEqualTo(Format.JSON);
    assertThat(Values.decode(Bytes.utf8("a"), Format.JSON).format()).isEqualTo(Format.TEXT);
  }

  @Test
  void namesTheProviderOfAnEncryptedValue() {
    assertThat(Values.decode(raw("k8s:enc:kms:v2:vault\033:\n\u00ff:\0")))
        .isEqualTo(
            new Decoded(
                Format.ENCRYPTED,
                "encrypted by kms v2 with vault\\x1b",
                "encrypted:\n  key: \"vault\\x1b\"\n  provider: kms v2",
                false));
  }

  @Test
  void knowsASecretInJson() {
    Bytes secret = Bytes.utf8("{\"data\":{},\"kind\":\"Secret\",\"apiVersion\":\"v1\"}");
    assertThat(ObjectKind.of(secret).isSecret()).isTrue();
    assertThat(
            ObjectKind.of(Bytes.utf8("{\"apiVersion\":\"v1\",\"ref\":{\"kind\":\"Secret\"}}"))
                .isSecret())
        .isFalse();
  }

  @Test
  void boundsDepthAndLength() {
    assertThat(decode("[".repeat(100_000) + "]".repeat(100_000)).format()).isEqualTo(Format.TEXT);
    int depth = Json.DEPTH_MAX;
    Decoded wide = decode("[".repeat(depth) + "0,".repeat(30_000) + "0" + "]".repeat(depth));
    assertThat(wide.isCut()).isTrue();
    assertThat(wide.text().length()).isBetween(Values.TEXT_CHARS_MAX - 9, Values.TEXT_CHARS_MAX);
    Decoded large = decode("a".repeat(Values.VALUE_BYTES_MAX) + "b");
    assertThat(large.isCut()).isTrue();
    assertThat(large.text().substring(Values.VALUE_BYTES_MAX - 1)).isEqualTo("a\n... (cut)");
  }

  @Test
  void aParserOfYamlReadsBackAnyString() {
    String[] parts =
        ("a|1|0|.|-|+|e|_|:| |  |#|\n|\n\n|\t|\r|\"|'|\\|{|[|,|?|&|*|!|>|%|@|~|=|<<|yes|null|0x"
                + "|.inf|---|...|2026-01-02|T03:04:05Z|\u0085|\u2028|\u00a0|\033|ä|🙂")
            .split("\\|");
    Random random = new Random(1);
    org.yaml.snakeyaml.Yaml parser = new org.yaml.snakeyaml.Yaml();
    for (int i = 0; i < 5_000; i++) {
      StringBuilder string = new StringBuilder();
      random.ints(random.nextInt(5), 0, parts.length).forEach(at -> string.append(parts[at]));
      String text = string.toString();
      Object tree = Map.of(text, List.of(text, List.of(text), Map.of("a", text, "b", Map.of())));
      Lines lines = new Lines();
      Yaml.write(tree, lines);
      assertThat(parser.<Object>load(lines + "\n")).as("%s", lines).isEqualTo(tree);
    }
  }

  @Test
  void anyBytesBecomeSafeText() {
    List<Bytes> samples = new ArrayList<>(KubernetesObjectTest.samples());
    samples.add(Bytes.utf8("{\"a\":[1.5e3,true,null,{\"b\\n\\u00e4\":\"\u202e\\ud800\"}]}"));
    samples.add(Bytes.utf8("k8s:enc:aescbc:v1:key1:data"));
    samples.add(Bytes.utf8("a: b\nc:\n- d\n"));
    for (int seed = 0; seed < 4_000; seed++) {
      Random random = new Random(seed);
      byte[] bytes = samples.get(random.nextInt(samples.size())).toArray();
      for (int changes = random.nextInt(4); changes >= 0; changes--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Bytes value = Bytes.wrap(bytes);
      value = random.nextInt(10) == 0 ? value.slice(0, random.nextInt(bytes.length)) : value;
      Decoded decoded = Values.decode(value, Format.values()[seed % Format.values().length]);
      assertThat(unsafe(decoded.text().replace("\n", "").replace("\t", "")))
          .as("seed %d", seed)
          .isEmpty();
      assertThat(unsafe(decoded.description() + Values.line(value))).as("seed %d", seed).isEmpty();
    }
  }

  private static int[] unsafe(String text) {
    return text.codePoints()
        .filter(c ->
            Character.isISOControl(c)
                || Character.getType(c) == Character.FORMAT
                || Character.getType(c) == Character.SURROGATE)
        .toArray();
  }
}
