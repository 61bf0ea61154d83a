package io.quorate.testkit;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.HashKVRequest;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import java.util.List;

/** Single calls to a member, each on its own connection. */
public final class GrpcCalls {
  private GrpcCalls() {}

  public static PutRequest putRequest(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  public static RangeResponse range(ServerProcess server, String key, boolean serializable) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      return client.call(
          EtcdClient.RANGE,
          RangeRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(key))
              .setSerializable(serializable)
              .build());
    }
  }

  public static StatusResponse status(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      return client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
    }
  }

  /** Waits for a leader. All members must be running. */
  public static ServerProcess leader(List<ServerProcess> servers) {
    while (true) {
      for (ServerProcess server : servers) {
        StatusResponse status = status(server);
        if (status.getLeader() == status.getHeader().getMemberId()) {
          return server;
        }
      }
    }
  }

  /** Makes another one of {@code running} the leader, and returns it. */
  public static ServerProcess changeLeader(List<ServerProcess> running) {
    ServerProcess leader = leader(running);
    ServerProcess next = running.stream().filter(it -> it != leader).findFirst().orElseThrow();
    try (EtcdClient client = new EtcdClient(leader.endpoint())) {
      client.call(
          EtcdClient.MOVE_LEADER,
          MoveLeaderRequest.newBuilder().setTargetID(memberId(next)).build());
    }
    return next;
  }

  public static long memberId(ServerProcess server) {
    return status(server).getHeader().getMemberId();
  }

  public static boolean isLearner(ServerProcess server) {
    return status(server).getIsLearner();
  }

  /** The hash of all keys, after a linearizable read. */
  public static int hash(ServerProcess server) {
    range(server, "any", false);
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      return client.call(EtcdClient.HASH_KV, HashKVRequest.getDefaultInstance()).getHash();
    }
  }
}
