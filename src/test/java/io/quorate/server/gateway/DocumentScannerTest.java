package io.quorate.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DocumentScannerTest {
  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The end of the first document, however the bytes are cut. */
  private static int end(String text) {
    byte[] bytes = utf8(text);
    int whole = new DocumentScanner().scan(bytes, 0, bytes.length);
    DocumentScanner scanner = new DocumentScanner();
    for (int i = 0; i < bytes.length; i++) {
      int end = scanner.scan(bytes, i, i + 1);
      if (end >= 0) {
        assertThat(end).isEqualTo(whole);
        return whole;
      }
    }
    assertThat(whole).isEqualTo(-1);
    return whole;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        " {\"a\" : [ 1 , -0.5e+3 , true , false , null , {\"b\":{}} , \"\\\"\\u00eF]}\" ] }",
        "\r\n\t{\"a\":\n[[[0,10,1E5]]]}",
        "{\"ü\":\"\\\\\"}"
      })
  void endsWithTheDocument(String document) {
    int length = utf8(document).length;
    assertThat(end(document)).isEqualTo(length);
    assertThat(end(document + "{}")).isEqualTo(length);
    assertThat(end(document.substring(0, document.length() - 1))).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "[", " 12", "\"", "}", "\ufeff{}"})
  void refusesAtOnceWhatIsNoObject(String document) {
    assertThatThrownBy(() -> end(document))
        .isInstanceOf(EtcdException.class)
        .hasMessage("malformed JSON: the request is not an object");
  }

  /** Jackson would take the last one for UTF-16. */
  @ParameterizedTest
  @ValueSource(strings = {"{\"a\n", "{\"\\\n", "{\0}\0"})
  void refusesControlCharacters(String document) {
    assertThatThrownBy(() -> end(document))
        .hasMessage("malformed JSON: unescaped control character");
  }

  @Test
  void refusesMoreThanTenThousandOpenBrackets() {
    String deepest = "{\"\":" + "[".repeat(DocumentScanner.DEPTH_MAX - 1);
    String document = deepest + "]".repeat(DocumentScanner.DEPTH_MAX - 1) + "}";
    assertThat(end(document)).isEqualTo(document.length());
    assertThatThrownBy(() -> end(deepest + "[")).hasMessage("malformed JSON: exceeded max depth");
  }
}
