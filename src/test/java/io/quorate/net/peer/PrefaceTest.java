package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.net.peer.Preface.Refusal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrefaceTest {
  @ParameterizedTest
  @EnumSource
  void encodesAndDecodesEveryConnectionType(ConnectionType type) {
    Preface preface = new Preface(type, -1, Long.MIN_VALUE, 42);
    assertThat(Preface.decode(preface.encode())).isEqualTo(preface);
  }

  @Test
  void rejectsTruncatedAndLongerFrames() {
    Bytes whole = new Preface(ConnectionType.REQUEST, 1, 2, 3).encode();
    for (int size = 0; size < whole.size(); size++) {
      Bytes cut = whole.slice(0, size);
      assertThatThrownBy(() -> Preface.decode(cut))
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(Refusal.NOT_A_PEER));
    }
    assertThatThrownBy(() -> Preface.decode(whole.concat(Bytes.ofLong(0))))
        .hasMessage("malformed preface: bytes after the end");
  }

  @Test
  void rejectsUnknownConnectionTypes() {
    byte[] array = new Preface(ConnectionType.REQUEST, 1, 2, 3).encode().toArray();
    array[5] = 9;
    assertThatThrownBy(() -> Preface.decode(Bytes.wrap(array)))
        .hasMessage("malformed preface: unknown connection type 9");
  }

  @ParameterizedTest
  @EnumSource
  void encodesAndDecodesEveryRefusalWithASingleLineText(Refusal refusal) {
    Bytes answer = Preface.refused(new RefusedException(refusal, "no\r\nway"));
    assertThatThrownBy(() -> Preface.readResponse(answer))
        .hasMessage("no  way")
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.refusal()).isEqualTo(refusal));
  }

  @Test
  void truncatesLongTexts() {
    Bytes answer = Preface.refused(new RefusedException(Refusal.WRONG_MEMBER, "x".repeat(5_000)));
    assertThat(answer.size()).isLessThan(PrefaceStage.PREFACE_BYTES_MAX);
    assertThatThrownBy(() -> Preface.readResponse(answer))
        .hasMessage("x".repeat(Preface.TEXT_BYTES_MAX));
  }

  @Test
  void decodesAnAcceptedResponse() {
    Bytes response = Preface.accepted(7);
    assertThat(Preface.readResponse(response)).isEqualTo(7);
    assertThat(Preface.readResponse(new ByteWriter(16).putRaw(response).put(1).toBytes()))
        .as("a response may grow at its end, and that of 0.7.0 has another byte")
        .isEqualTo(7);
    assertThatThrownBy(() -> Preface.readResponse(response.slice(0, response.size() - Long.BYTES)))
        .hasMessageContaining("too old");
  }

  @Test
  void urlsHaveHostAndPort() {
    List<String> urls = List.of("http://a.b:1", "https://[::1]:2380");
    assertThat(PeerUrl.of(urls))
        .extracting(PeerUrl::tls, PeerUrl::host, PeerUrl::port, PeerUrl::text)
        .containsExactly(
            tuple(false, "a.b", 1, urls.get(0)), tuple(true, "::1", 2380, urls.get(1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a:1", "http://a", "http://a:70000", "http://:1", "%"})
  void rejectsInvalidUrls(String url) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerUrl.of(url))
        .withMessageContaining(url);
  }
}
