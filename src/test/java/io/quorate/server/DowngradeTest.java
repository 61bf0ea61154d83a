package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeRequest.DowngradeAction;
import io.quorate.proto.etcd.DowngradeResponse;
import io.quorate.proto.etcd.StatusResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A downgrade of a member, as etcd 3.7.3 does it. */
@Tag("slow")
class DowngradeTest {
  private static final String SERVICE = "etcdserverpb.Maintenance/";

  @TempDir Path dir;

  private static TestCall call(ManagedChannel channel, DowngradeAction action, String version) {
    DowngradeRequest request =
        DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
    return TestCall.unary(channel, SERVICE + "Downgrade", request.toByteArray());
  }

  private static String version(TestCall call) throws InvalidProtocolBufferException {
    return DowngradeResponse.parseFrom(call.only()).getVersion();
  }

  private static StatusResponse status(ManagedChannel channel)
      throws InvalidProtocolBufferException {
    return StatusResponse.parseFrom(
        TestCall.unary(channel, SERVICE + "Status", new byte[0]).only());
  }

  @Test
  void lowersTheClusterVersionUntilItIsCancelled() throws Exception {
    try (TestMember member = TestMember.start(dir)) {
      ManagedChannel to =
          NettyChannelBuilder.forAddress("127.0.0.1", member.clients()).usePlaintext().build();
      assertThat(version(call(to, DowngradeAction.VALIDATE, "3.6"))).isEqualTo("3.7");
      assertThat(version(call(to, DowngradeAction.CANCEL, ""))).isEqualTo("3.7");
      assertThat(version(call(to, DowngradeAction.ENABLE, "3.6.1"))).isEqualTo("3.7");
      assertThat(status(to).getDowngradeInfo().getEnabled()).isTrue();
      assertThat(status(to).getDowngradeInfo().getTargetVersion()).isEqualTo("3.6.0");
      await().until(() -> status(to).getStorageVersion().equals("3.6.0"));

      Status again = call(to, DowngradeAction.ENABLE, "3.5").status();
      assertThat(again.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
      assertThat(again.getDescription())
          .isEqualTo("etcdserver: cluster has a downgrade job in progress");
      assertThat(version(call(to, DowngradeAction.CANCEL, ""))).isEqualTo("3.6");
      assertThat(status(to).getDowngradeInfo().getEnabled()).isFalse();
      to.shutdownNow();
    }
  }
}
