package io.quorate.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.LeaderKey;
import io.quorate.proto.etcd.Permission;
import io.quorate.proto.etcd.ResignRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.api.TestMember;
import io.quorate.server.ops.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of RPCs, compared with a member that has authentication enabled. */
class RpcTest {
  /** A key or name in field 1, which makes most requests valid. */
  private static final byte[] KEY = {0x0a, 1, 'k'};

  @TempDir static Path folder;
  @AutoClose private static TestMember member;
  private static String alice;

  @BeforeAll
  static void start() throws IOException {
    member = new TestMember(folder);
    member.call(
        TestMember.NOBODY, "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("none").build());
    member.addUser(TestMember.NOBODY, "alice", "none");
    member.addUser(TestMember.NOBODY, "root", "root");
    member.call(TestMember.NOBODY, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
    alice = member.login("alice");
  }

  private static byte[] request(Rpc rpc) {
    ByteString key = ByteString.copyFromUtf8("k");
    return switch (rpc) {
      case TXN ->
          TxnRequest.newBuilder()
              .addCompare(Compare.newBuilder().setKey(key))
              .build()
              .toByteArray();
      case ALARM ->
          AlarmRequest.newBuilder()
              .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
              .build()
              .toByteArray();
      case PROCLAIM, RESIGN ->
          ResignRequest.newBuilder()
              .setLeader(LeaderKey.newBuilder().setName(key).setKey(key))
              .build()
              .toByteArray();
      case ROLE_GRANT ->
          AuthRoleGrantPermissionRequest.newBuilder()
              .setName("none")
              .setPerm(Permission.newBuilder().setKey(key))
              .build()
              .toByteArray();
      default -> KEY;
    };
  }

  private static Status call(Rpc rpc, String token) {
    TestCall call =
        TestMember.call(
            member.channel(), rpc.path.substring(1), MethodType.SERVER_STREAMING, token);
    call.read(2).send(request(rpc));
    return call.end().status();
  }

  /** As in etcd, a watch is refused in a response, and an observer by an empty stream. */
  static Stream<Rpc> restricted() {
    return Stream.of(Rpc.values())
        .filter(rpc -> rpc.access != Rpc.Access.OPEN && rpc != Rpc.WATCH && rpc != Rpc.OBSERVE);
  }

  @ParameterizedTest
  @MethodSource("restricted")
  void aCallNeedsThePermissionOfItsRow(Rpc rpc) {
    assertThat(call(rpc, TestMember.NOBODY).getDescription())
        .as("%s", rpc)
        .isEqualTo(EtcdError.USER_EMPTY.text());
    if (rpc.access == Rpc.Access.ROOT) {
      assertThat(call(rpc, alice).getDescription()).isEqualTo(EtcdError.PERMISSION_DENIED.text());
    }
  }

  @Test
  void aMethodWithoutARowCannotBeServed() {
    MethodTable.Builder table =
        MethodTable.builder().unary("etcdserverpb.KV", "New", (c, a, o, n, reply) -> {});
    assertThatThrownBy(() -> table.intercept(new Traffic(Duration.ZERO, call -> "")))
        .hasMessage("the method /etcdserverpb.KV/New has no row in Rpc");
  }
}
