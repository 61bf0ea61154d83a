package io.quorate.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.chaos.cluster.FaultyDisk;
import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.net.grpc.TestCall;
import io.quorate.platform.process.MemberProgram;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LockRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.InternalErrorCheck;
import io.quorate.testkit.Programs;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that withdraws while it can still forward proposals. */
@Tag("member")
class HungDiskIT {
  @TempDir Path folder;

  @Test
  void aLockWaiterKeepsItsPlaceWhenItsMemberWithdraws() throws IOException {
    FaultyDisk.missingHere().ifPresent(why -> Programs.missing("mounts", why));
    LocalCluster.Setup setup = LocalCluster.Setup.of(MemberProgram.of(Servers.underTest()), 3, 0);
    try (LocalCluster cluster = LocalCluster.create(folder, setup)) {
      // The member that starts last follows.
      cluster.start(cluster.members().subList(0, 2));
      MemberProcess hung = cluster.members().get(2);
      hung.start();
      ManagedChannel channel = connect(hung);
      try (EtcdClient ofHung = new EtcdClient(channel);
          EtcdClient other = new EtcdClient(connect(cluster.members().get(0)))) {
        lock(channel, 1).only();
        TestCall waiter = lock(channel, 2);
        await().until(() -> isWaiting(ofHung));

        hung.disk().freeze(FaultyDisk.STALL_MAX);
        await()
            .ignoreExceptions()
            .until(() ->
                other.call(EtcdClient.PUT, GrpcCalls.putRequest("k", "v")).hasHeader()
                    && waiter.isOver());
        assertThat(waiter.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        hung.disk().thaw();

        // This write follows whatever the member has proposed before.
        await()
            .ignoreExceptions()
            .until(() -> ofHung.call(EtcdClient.PUT, GrpcCalls.putRequest("k", "v")).hasHeader());
        assertThat(isWaiting(other)).isTrue();
      }
      cluster.members().forEach(member -> InternalErrorCheck.assertNoneIn(member.logFile()));
    }
  }

  private static ManagedChannel connect(MemberProcess member) {
    return EtcdClient.channel(URI.create(member.directEndpoint()).getAuthority());
  }

  private static boolean isWaiting(EtcdClient client) {
    RangeRequest key = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("lock/2")).build();
    return client.call(EtcdClient.RANGE, key).getCount() == 1;
  }

  private static TestCall lock(ManagedChannel channel, long lease) {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setID(lease).setTTL(3600).build();
    TestCall.unary(channel, "etcdserverpb.Lease/LeaseGrant", grant.toByteArray()).only();
    LockRequest lock =
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).setLease(lease).build();
    return TestCall.unary(channel, "v3lockpb.Lock/Lock", lock.toByteArray());
  }
}
