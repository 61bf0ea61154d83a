package io.quorate.server.load;

import com.google.protobuf.ByteString;
import io.quorate.base.SeededRandom;
import io.quorate.proto.etcd.AuthRoleListResponse;
import io.quorate.proto.etcd.AuthUserListResponse;
import io.quorate.proto.etcd.LeaseLeasesResponse;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.GrpcMethods;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/** Fills a cluster before the loads of a seed, and empties it after them. */
final class Operator implements AutoCloseable {
  private static final String ROOT = "root";
  private static final int CALLS_AT_ONCE = 1_000;
  private static final int TXN_OPS_MAX = 128;
  private static final int TXN_BYTES = 500_000;

  private final Caller caller;
  private final int port;
  private String rootToken = "";
  private String userToken = "";
  private long revision;
  private long costlyRevision;

  Operator(Member member) {
    caller = new Caller(member, "");
    port = member.process.clientPort();
  }

  void enableAuthentication() throws Exception {
    addUser(ROOT);
    caller.call("AuthEnable", "");
    rootToken = caller.authenticate(ROOT);
    caller.useToken(rootToken);
  }

  private void addUser(String name) {
    caller.call("UserAdd", "name: '%1$s' password: '%1$s'".formatted(name));
    caller.call("RoleAdd", "name: '%s'".formatted(name));
    caller.call("UserGrantRole", "user: '%1$s' role: '%1$s'".formatted(name));
  }

  /** The token of a login; empty if authentication is off. */
  String token(Load.Login login) {
    return switch (login) {
      case NONE -> "";
      case USER -> userToken;
      case ROOT -> rootToken;
    };
  }

  /** The revision at which the cluster was last emptied and compacted. */
  long revision() {
    return revision;
  }

  /**
   * Adds the user, the keys, the costly values, and as many of the leases as the cluster accepts.
   */
  void fill(Plan plan) throws Exception {
    addUser(Requests.USER);
    caller.call(
        "RoleGrantPermission",
        "name: '%s' perm { permType: READWRITE key: '%s' range_end: '%s' }"
            .formatted(Requests.USER, Requests.PREFIX, Requests.PREFIX_END));
    userToken = rootToken.isEmpty() ? "" : caller.authenticate(Requests.USER);
    caller.call("LeaseGrant", "TTL: 3600 ID: " + Requests.LEASE);
    write(plan.data());
    writeCostlyValues();
    callAll("LeaseGrant", Collections.nCopies(plan.leases(), "TTL: 3600"));
  }

  private void write(BulkData data) {
    ByteString value = ByteString.copyFrom(new SeededRandom(0).nextBytes(data.valueBytes()));
    int ops = Math.min(TXN_OPS_MAX, 1 + TXN_BYTES / data.valueBytes());
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < data.keys(); i++) {
      PutRequest.Builder put = PutRequest.newBuilder().setKey(data.key(i)).setValue(value);
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      if (txn.getSuccessCount() == ops || i == data.keys() - 1) {
        caller.call("Txn", txn.build().toByteArray());
        txn.clear();
      }
    }
  }

  /** Writes each twice, so that the loads can read it, and a compaction retires it. */
  private void writeCostlyValues() throws IOException {
    for (int i = 0; i < CostlyValues.ALL.size(); i++) {
      byte[] put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(Requests.name(i + 1)))
              .setValue(ByteString.copyFrom(CostlyValues.ALL.get(i).unsafeArray()))
              .build()
              .toByteArray();
      caller.call("Put", put);
      costlyRevision = PutResponse.parseFrom(caller.call("Put", put)).getHeader().getRevision();
    }
  }

  /** A compaction at this revision moves the first versions of the costly values to the history. */
  long costlyRevision() {
    return costlyRevision;
  }

  /** Defragments {@code member}, which examines each value in its undo history. */
  void defragment(Member member) {
    try (Caller own = new Caller(member, rootToken)) {
      own.call("Defragment", "");
    }
  }

  /** Makes many calls at little cost, and ignores their errors. */
  private void callAll(String method, List<String> texts) throws IOException {
    if (!texts.isEmpty()) {
      int streams = Math.min(CALLS_AT_ONCE, texts.size());
      Load load = Load.plain(method, new Load.Amount(1, streams, 1 + texts.size() / streams));
      var requests = texts.stream().map(text -> GrpcMethods.request(method, text)).toList();
      Generator.complete(new Script(load, rootToken, requests), port);
    }
  }

  /**
   * Removes the leases, users, roles and keys; returns whether there were none of the first three.
   * Requests of clients that have left may add more afterwards.
   */
  boolean empty() throws IOException {
    // Unlike the lists, a write waits for all earlier ones.
    byte[] put = caller.call("Put", "key: 'operator'");
    revision = PutResponse.parseFrom(put).getHeader().getRevision();
    List<String> leases =
        LeaseLeasesResponse.parseFrom(caller.call("LeaseLeases", "")).getLeasesList().stream()
            .map(lease -> "ID: " + lease.getID())
            .toList();
    List<String> users =
        requests(
            "name", AuthUserListResponse.parseFrom(caller.call("UserList", "")).getUsersList());
    List<String> roles =
        requests(
            "role", AuthRoleListResponse.parseFrom(caller.call("RoleList", "")).getRolesList());
    callAll("LeaseRevoke", leases);
    callAll("UserDelete", users);
    callAll("RoleDelete", roles);
    caller.call("DeleteRange", "key: '\\0' range_end: '\\0'");
    caller.call("Compact", "revision: " + revision);
    return leases.isEmpty() && users.isEmpty() && roles.isEmpty();
  }

  private static List<String> requests(String field, List<String> names) {
    return names.stream()
        .filter(name -> !name.equals(ROOT))
        .map(name -> field + ": '" + name + "'")
        .toList();
  }

  @Override
  public void close() {
    caller.close();
  }
}
