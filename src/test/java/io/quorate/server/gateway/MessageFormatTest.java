package io.quorate.server.gateway;

import static io.quorate.server.gateway.MessagePrinter.SLICE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.http.BodyPart;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is printed is parsed to the same message. */
class MessageFormatTest {
  static Message[] messages() {
    KeyValue pair =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFrom(new byte[] {-1, 0, 1}))
            .setModRevision(Long.MAX_VALUE)
            .setLease(Long.MIN_VALUE)
            .build();
    RangeResponse range =
        RangeResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setClusterId(-1))
            .addKvs(pair)
            .addKvs(KeyValue.getDefaultInstance())
            .setMore(true)
            .build();
    return new Message[] {
      range,
      RangeResponse.getDefaultInstance(),
      TxnResponse.newBuilder()
          .addResponses(ResponseOp.newBuilder().setResponseRange(range))
          .build(),
      Member.newBuilder()
          .setName("\"\\\n\u0001ü\ud83d\ude00")
          .addPeerURLs("a")
          .addPeerURLs("")
          .setIsLearner(true)
          .build(),
      AlarmRequest.newBuilder().setAlarm(AlarmType.CORRUPT).setMemberID(-2).build()
    };
  }

  @ParameterizedTest
  @MethodSource("messages")
  void parsesWhatItPrints(Message message) throws Exception {
    MessageType type = MessageType.of(message.getDescriptorForType());
    byte[] bytes = message.toByteArray();
    BodyPart text = MessagePrinter.message(type, bytes, 0, bytes.length);
    FramedMessage parsed = MessageParser.parse(type, text.unsafeArray(), 0, text.length());
    assertThat(message.getParserForType().parseFrom(parsed.message())).isEqualTo(message);
  }

  @ParameterizedTest
  @ValueSource(ints = {SLICE_BYTES, SLICE_BYTES + 1, SLICE_BYTES + 2, 2 * SLICE_BYTES, 1 << 20})
  void printsLongValuesInBoundedParts(int length) {
    byte[] value = new byte[length];
    new Random(length).nextBytes(value);
    ByteString key = ByteString.copyFrom(value);
    byte[] bytes =
        LeaseTimeToLiveResponse.newBuilder().addKeys(key).addKeys(key).build().toByteArray();
    MessagePrinter printer =
        MessagePrinter.begin(MessageType.of(LeaseTimeToLiveResponse.getDescriptor()));
    CodedInputStream in = MessagePrinter.input(bytes, 0, bytes.length);

    StringBuilder text = new StringBuilder();
    for (boolean isLast = false; !isLast; ) {
      isLast = printer.print(in, 1);
      BodyPart part = isLast ? printer.end() : printer.take();
      assertThat(part.length()).isLessThan(2 * SLICE_BYTES);
      text.append(new String(part.unsafeArray(), 0, part.length(), StandardCharsets.UTF_8));
    }

    assertThat(text)
        .hasToString(
            "{\"keys\":[\"%s\",\"%<s\"]}".formatted(Base64.getEncoder().encodeToString(value)));
  }

  @Test
  void leavesDefaultsOut() {
    byte[] bytes = KeyValue.newBuilder().setVersion(0).setLease(1).build().toByteArray();
    BodyPart text =
        MessagePrinter.message(MessageType.of(KeyValue.getDescriptor()), bytes, 0, bytes.length);
    assertThat(new String(text.unsafeArray(), 0, text.length(), StandardCharsets.UTF_8))
        .isEqualTo("{\"lease\":\"1\"}");
  }

  @Test
  void escapesSurrogatesButNoSlashes() {
    byte[] bytes = Member.newBuilder().setName("/\ud83d\ude00").build().toByteArray();
    BodyPart text =
        MessagePrinter.message(MessageType.of(Member.getDescriptor()), bytes, 0, bytes.length);
    assertThat(new String(text.unsafeArray(), 0, text.length(), StandardCharsets.UTF_8))
        .isEqualTo("{\"name\":\"/\\uD83D\\uDE00\"}");
  }

  @Test
  void parsesEnumsByNameAndByNumber() throws Exception {
    byte[] text = "{\"filters\":[\"NODELETE\",0]}".getBytes(StandardCharsets.UTF_8);
    MessageType type = MessageType.of(WatchCreateRequest.getDescriptor());
    byte[] message = MessageParser.parse(type, text, 0, text.length).message();
    assertThat(WatchCreateRequest.parseFrom(message).getFiltersList())
        .containsExactly(
            WatchCreateRequest.FilterType.NODELETE, WatchCreateRequest.FilterType.NOPUT);
  }

  @Test
  void tinyValuesTakeNoMoreMemoryThanTheirText() {
    String text = "{\"success\":[" + "{},".repeat(100_000) + "{}]}";
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    FramedMessage message =
        MessageParser.parse(MessageType.of(TxnRequest.getDescriptor()), bytes, 0, bytes.length);
    assertThat(message.length()).isEqualTo(FramedMessage.PREFIX_BYTES + 2 * 100_001);
  }
}
