package io.quorate.tools.console;

import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseStatus;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveResponse;
import io.quorate.tools.console.Failure.Code;
import java.util.List;

/** The leases, and the keys of one. */
final class LeaseViews {
  private static final int LEASES = 50;
  private static final int ROWS_MAX = 200;

  private LeaseViews() {}

  static Json all(Cluster cluster, Request request) {
    long from = request.has("from") ? request.id("from") : 0;
    int limit = request.limit(LEASES, ROWS_MAX);
    List<LeaseStatus> all =
        cluster
            .any()
            .call(RpcMethods.LEASE_LEASES, LeaseLeasesRequest.getDefaultInstance())
            .getLeasesList();
    List<Long> ids =
        all.stream()
            .map(LeaseStatus::getID)
            .filter(id -> Long.compareUnsigned(id, from) >= 0)
            .sorted(Long::compareUnsigned)
            .limit(limit + 1L)
            .toList();
    List<LeaseTimeToLiveRequest> asked =
        ids.stream().limit(limit).map(id -> request(id, false)).toList();
    List<LeaseTimeToLiveResponse> leases =
        cluster.any().callAll(RpcMethods.LEASE_TIME_TO_LIVE, asked);
    Json json =
        new Json()
            .integer("total", all.size())
            .objects("leases", leases.stream().map(LeaseViews::json).toList());
    return ids.size() > limit ? json.id("next", ids.get(limit)) : json;
  }

  static Json one(Cluster cluster, Request request) {
    LeaseTimeToLiveResponse lease =
        cluster.any().call(RpcMethods.LEASE_TIME_TO_LIVE, request(request.id("id"), true));
    if (lease.getTTL() < 0) {
      throw new Failure(Code.NOT_FOUND, "the lease has expired or was revoked");
    }
    return json(lease)
        .integer("keyCount", lease.getKeysCount())
        .objects("keys", lease.getKeysList().stream().limit(ROWS_MAX).map(Json::ofBytes).toList());
  }

  private static LeaseTimeToLiveRequest request(long id, boolean withKeys) {
    return LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys).build();
  }

  private static Json json(LeaseTimeToLiveResponse lease) {
    Json json = new Json().id("id", lease.getID());
    return lease.getTTL() < 0
        ? json
        : json.integer("ttl", lease.getTTL()).integer("grantedTtl", lease.getGrantedTTL());
  }
}
