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
import io.quorate.server.config.ServerConfig;
import io.quorate.testkit.Folders;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster without any port: members and clients use the paths of Unix domain sockets. */
@Tag("slow")
class UnixUrlsTest {
  /** Without a shorter first time-out, nobody leads earlier. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(2500);

  @TempDir Path dir;

  private String url(String name) {
    return "unix://" + dir.resolve(name);
  }

  private EmbeddedMember member(int number) throws Exception {
    List<String> args =
        List.of(
            "--name=m" + number,
            "--initial-election-tick-advance=false",
            "--election-timeout=" + ELECTION_TIMEOUT.toMillis(),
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
      long begin = System.nanoTime();
      for (int i = 1; i <= 3; i++) {
        members.add(member(i));
      }
      for (EmbeddedMember member : members) {
        Stages.get(member.ready());
      }
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(ELECTION_TIMEOUT);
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
    var loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(new DomainSocketAddress(dir.resolve("c2").toFile()))
            .eventLoopGroup(loop)
            .channelType(EpollDomainSocketChannel.class)
            .usePlaintext()
            .build();
    try {
      byte[] request = MemberListRequest.newBuilder().setLinearizable(true).build().toByteArray();
      TestCall call = TestCall.unary(channel, "etcdserverpb.Cluster/MemberList", request);
      return MemberListResponse.parseFrom(call.only());
    } finally {
      channel.shutdownNow();
      loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}
