package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.LeaseLeasesRequest;
import io.quorate.proto.etcd.LeaseTimeToLiveRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.Permission;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The published holes in etcd's permissions, each of which a test of this class tries. The seeded
 * bugs {@code auth-*} put them back.
 */
class AdvisoriesTest {
  private static final String DENIED = EtcdError.PERMISSION_DENIED.text();
  private static final String NO_LOGIN = EtcdError.USER_EMPTY.text();

  /** The lease of the key {@code secret}. */
  private static final long LEASE = 7;

  @TempDir static Path folder;
  @AutoClose private static TestMember member;
  private static String alice;

  /** Alice may read and write {@code own}, write {@code drop}, and read {@code news}. */
  @BeforeAll
  static void start() throws IOException {
    member = new TestMember(folder);
    String nobody = TestMember.NOBODY;
    member.call(nobody, "Lease/LeaseGrant", grant(LEASE));
    member.call(nobody, "KV/Put", put("secret").setLease(LEASE).build());
    member.call(nobody, "KV/Put", put("drop").build());
    member.call(nobody, "Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("r").build());
    permit(Permission.Type.READWRITE, "own");
    permit(Permission.Type.WRITE, "drop");
    permit(Permission.Type.READ, "news");
    member.addUser(nobody, "alice", "r");
    member.addUser(nobody, "root", "root");
    member.call(nobody, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
    alice = member.login("alice");
  }

  private static void permit(Permission.Type type, String key) {
    member.call(
        TestMember.NOBODY,
        "Auth/RoleGrantPermission",
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName("r")
            .setPerm(Permission.newBuilder().setPermType(type).setKey(bytes(key)))
            .build());
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v"));
  }

  private static LeaseGrantRequest grant(long id) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(1000).build();
  }

  private static LeaseTimeToLiveRequest timeToLive(boolean keys) {
    return LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(keys).build();
  }

  private static TxnRequest txn(RequestOp op) {
    return TxnRequest.newBuilder().addSuccess(op).build();
  }

  private static TxnRequest txn(PutRequest.Builder put) {
    return txn(RequestOp.newBuilder().setRequestPut(put).build());
  }

  /** CVE-2026-33343: operations of nested transactions were not checked. */
  @Test
  void checksNestedTransactions() {
    RangeRequest.Builder range = RangeRequest.newBuilder().setKey(bytes("secret"));
    TxnRequest inner = txn(RequestOp.newBuilder().setRequestRange(range).build());
    TxnRequest outer = txn(RequestOp.newBuilder().setRequestTxn(inner).build());
    assertThat(member.refusal(alice, "KV/Txn", outer)).isEqualTo(DENIED);
    assertThat(member.refusal(alice, "KV/Txn", txn(put("own")))).isEmpty();
  }

  /** CVE-2026-44283: a put in a transaction returned values to those who may only write. */
  @Test
  void returnsPreviousValuesInTransactionsOnlyToReaders() {
    assertThat(member.refusal(alice, "KV/Txn", txn(put("drop")))).isEmpty();
    assertThat(member.refusal(alice, "KV/Txn", txn(put("drop").setPrevKv(true)))).isEqualTo(DENIED);
  }

  /** CVE-2026-44283: a put in a transaction could attach its key to anybody's lease. */
  @Test
  void attachesKeysInTransactionsOnlyToLeasesOfOwnKeys() {
    assertThat(member.refusal(alice, "KV/Txn", txn(put("own").setLease(LEASE)))).isEqualTo(DENIED);
  }

  /** CVE-2026-33413: these calls needed no login. */
  @Test
  void needsALoginForEverythingButKeys() {
    String nobody = TestMember.NOBODY;
    assertThat(
            List.of(
                member.refusal(
                    nobody, "Cluster/MemberList", MemberListRequest.getDefaultInstance()),
                member.refusal(nobody, "Maintenance/Alarm", AlarmRequest.getDefaultInstance()),
                member.refusal(nobody, "Maintenance/Status", StatusRequest.getDefaultInstance()),
                member.refusal(nobody, "Lease/LeaseGrant", grant(8)),
                member.refusal(nobody, "Lease/LeaseTimeToLive", timeToLive(false)),
                member.refusal(
                    nobody, "Lease/LeaseLeases", LeaseLeasesRequest.getDefaultInstance()),
                member.refusal(nobody, "KV/Compact", CompactionRequest.getDefaultInstance())))
        .containsOnly(NO_LOGIN);
    assertThat(member.refusal(alice, "KV/Compact", CompactionRequest.getDefaultInstance()))
        .isEqualTo(DENIED);
  }

  /** CVE-2023-32082: the time to live of a lease showed keys that its client may not read. */
  @Test
  void showsTheKeysOfALeaseOnlyToTheirReaders() {
    assertThat(member.refusal(alice, "Lease/LeaseTimeToLive", timeToLive(false))).isEmpty();
    assertThat(member.refusal(alice, "Lease/LeaseTimeToLive", timeToLive(true))).isEqualTo(DENIED);
  }

  /** GHSA-xg4h-6gfc-h4m8: who may read one key could watch all keys from there on. */
  @Test
  void watchesFromAKeyOnOnlyWithRightsOnAllKeys() throws IOException {
    WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(bytes("news"));
    assertThat(watch(create).getCanceled()).isFalse();
    assertThat(watch(create.setRangeEnd(bytes("\0"))).getCancelReason()).endsWith(DENIED);
  }

  private static WatchResponse watch(WatchCreateRequest.Builder create) throws IOException {
    TestCall stream =
        member.stream(
            alice, "Watch/Watch", WatchRequest.newBuilder().setCreateRequest(create).build());
    await().until(() -> !stream.messages().isEmpty());
    stream.cancel();
    return WatchResponse.parseFrom(stream.messages().get(0));
  }

  /** CVE-2021-28235: passwords stayed where others could read them. */
  @Test
  void keepsNoPassword() throws IOException {
    member.login("alice");
    String files = "";
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files += new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
      }
    }
    assertThat(files.contains("alice")).isTrue();
    assertThat(files.contains("alice-password")).isFalse();
  }
}
