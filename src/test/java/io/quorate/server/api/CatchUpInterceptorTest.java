package io.quorate.server.api;

import static io.quorate.net.grpc.TestMessages.framed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.MethodDescriptor.MethodType;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.TestStreamHandler;
import io.quorate.node.raft.MemberState;
import io.quorate.proto.etcd.AuthEnableRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that wait for a linearizable read, since the member seems to be behind. */
class CatchUpInterceptorTest {
  private static final String SERVICE = "etcdserverpb.KV";

  @TempDir static Path folder;
  private static TestMember member;
  private static TestServer server;
  private static String token;

  @BeforeAll
  static void start() throws IOException {
    member = new TestMember(folder);
    member.addUser(TestMember.NOBODY, "root", "root");
    member.call(TestMember.NOBODY, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
    token = member.login("root");
    server =
        new TestServer(
            MethodTable.builder()
                .unary(
                    SERVICE,
                    "Range",
                    (context, array, offset, length, reply) -> {
                      member.clients().access(context);
                      reply.ok(framed(Arrays.copyOfRange(array, offset, offset + length)));
                    })
                .bidiStream(SERVICE, "RangeStream", (context, out) -> echo(out))
                .intercept(
                    new CatchUpInterceptor(member.clients(), member.node().requests(), behind()))
                .build());
  }

  @AfterAll
  static void stop() {
    server.close();
    member.close();
  }

  private static MemberState behind() {
    return new MemberState(1, 1, List.of(), 0, 0);
  }

  private static StreamHandler echo(ResponseStream out) {
    return new TestStreamHandler(
        out,
        message -> {
          if (message.length == 0) {
            throw EtcdError.EMPTY_KEY.exception();
          }
          out.offer(framed(message));
        });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static TestCall call(String method, String withToken) {
    MethodType type = method.equals("Range") ? MethodType.UNARY : MethodType.BIDI_STREAMING;
    return TestMember.call(server.channel(), SERVICE + "/" + method, type, withToken);
  }

  @Test
  void handlesAUnaryCallAfterAConfirmedRead() {
    assertThat(call("Range", token).read(2).send(bytes("a")).end().only()).isEqualTo(bytes("a"));
  }

  @Test
  void refusesATokenThatNobodyGot() {
    TestCall call = call("Range", "nonsense." + Long.MAX_VALUE).read(2).send(bytes("a")).end();
    assertThat(call.status().getDescription()).isEqualTo(EtcdError.INVALID_AUTH_TOKEN.text());
  }

  @Test
  void deliversTheFirstMessagesOfAStreamInOrder() {
    TestCall stream = call("RangeStream", token).read(10).send(bytes("a")).send(bytes("b"));
    await().until(() -> stream.messages().size() == 2);
    assertThat(stream.send(bytes("c")).end().status().isOk()).isTrue();
    assertThat(stream.messages()).containsExactly(bytes("a"), bytes("b"), bytes("c"));
  }

  @Test
  void endsAStreamWhoseFirstMessageIsRefused() {
    assertThat(call("RangeStream", token).read(1).send(new byte[0]).status().getDescription())
        .isEqualTo(EtcdError.EMPTY_KEY.text());
  }
}
