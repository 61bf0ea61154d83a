package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollDomainSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.quorate.net.grpc.TestCall;
import io.quorate.node.datadir.DataDir;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.server.config.ServerConfig;
import io.quorate.testkit.Folders;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster without any port: members and clients use the paths of Unix domain sockets. */
@Tag("slow")
class UnixUrlsTest {
  @TempDir Path dir;

  private String url(String name) {
    return "unix://" + dir.resolve(name);
  }

  /** Only the third member campaigns early, after two of its long heartbeat intervals. */
  private EmbeddedMember member(int number) throws Exception {
    List<String> args =
        List.of(
            "--name=m" + number,
            number == 3 ? "--heartbeat-interval=2000" : "--initial-election-tick-advance=false",
            "--election-timeout=50000",
            "--listen-client-urls=" + url("c" + number),
            "--advertise-client-urls=" + url("c" + number),
            "--listen-peer-urls=" + url("p" + number),
            "--initial-advertise-peer-urls=" + url("p" + number),
            "--initial-cluster=m1=" + url("p1") + ",m2=" + url("p2") + ",m3=" + url("p3"));
    ServerConfig config = EmbeddedMember.config(List.of(), args, dir);
    return EmbeddedMember.start(config, DataDir.open(config.dataDir()), false);
  }

  @Test
  void threeMembersServeClientsWithoutAnyPort() throws Exception {
    List<EmbeddedMember> members = new ArrayList<>();
    try {
      for (int i = 1; i <= 3; i++) {
        members.add(member(i));
      }
      for (EmbeddedMember member : members) {
        Stages.get(member.ready());
      }
      StatusResponse third = StatusResponse.parseFrom(callThird("Maintenance/Status", new byte[0]));
      assertThat(third.getLeader()).isEqualTo(third.getHeader().getMemberId());
      assertThat(memberList().getMembersList())
          .extracting(Member::getName)
          .containsExactlyInAnyOrder("m1", "m2", "m3");
      assertThat(memberList().getMembersList())
          .allSatisfy(member -> {
            assertThat(member.getClientURLs(0)).startsWith(url("c"));
            assertThat(member.getPeerURLs(0)).startsWith(url("p"));
          })
          .hasSize(3);
    } finally {
      for (EmbeddedMember member : members) {
        Stages.get(member.stop());
      }
    }
    assertThat(Folders.list(dir)).allMatch(Files::isDirectory);
  }

  private MemberListResponse memberList() throws Exception {
    byte[] request = MemberListRequest.newBuilder().setLinearizable(true).build().toByteArray();
    return MemberListResponse.parseFrom(callThird("Cluster/MemberList", request));
  }

  private byte[] callThird(String method, byte[] request) throws Exception {
    var loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new DomainSocketAddress(dir.resolve("c3").toFile()))
            .eventLoopGroup(loop)
            .channelType(EpollDomainSocketChannel.class)
            .usePlaintext()
            .build();
    try {
      return TestCall.unary(channel, "etcdserverpb." + method, request).only();
    } finally {
      channel.shutdownNow();
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}
