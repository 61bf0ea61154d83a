package io.quorate.node.etcdformat;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.core.auth.Permission;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays a transaction of a user who may write the key "w", and read the key "r". */
class LogReplayTest {
  @TempDir Path folder;

  private static PutRequest.Builder put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  private static TxnRequest.Builder txn(PutRequest.Builder put) {
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
  }

  private void replay(String version, TxnRequest.Builder txn) throws IOException {
    Role role =
        new Role(
            "u",
            List.of(
                new Permission(Permission.Type.READ, Bytes.utf8("r"), Bytes.EMPTY),
                new Permission(Permission.Type.WRITE, Bytes.utf8("w"), Bytes.EMPTY)));
    User user = new User("u", User.Password.DISABLED, List.of("u"));
    Bytes header = EtcdDirs.field(100, Bytes.utf8("\22\1u\30\1").unsafeArray());
    Path root =
        new EtcdDirs(1, 1)
            .row("cluster", Bytes.utf8("clusterVersion"), Bytes.utf8(version))
            .row("auth", Bytes.utf8("authEnabled"), Bytes.utf8("\1"))
            .row("authUsers", Bytes.utf8("u"), BackendCodec.encode(user))
            .row("authRoles", Bytes.utf8("u"), BackendCodec.encode(role))
            .entry(2, header.concat(EtcdDirs.field(6, txn.build().toByteArray())))
            .write(folder);
    try (EtcdMember etcd = EtcdMember.open(root, Optional.empty(), false, false)) {
      etcd.writeTo(Files.createTempDirectory(folder, "store"), true, bytes -> {});
    }
  }

  @Test
  void refusesWhatAnEarlierReleaseMayHaveApplied() {
    RangeRequest.Builder future =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("r")).setRevision(9);
    for (TxnRequest.Builder txn :
        List.of(
            txn(put("w").setPrevKv(true)),
            txn(put("w")).addSuccess(RequestOp.newBuilder().setRequestTxn(txn(put("x")))),
            txn(put("w")).addSuccess(RequestOp.newBuilder().setRequestRange(future)))) {
      assertThatThrownBy(() -> replay("3.5.0", txn))
          .hasMessageContainingAll("only some releases of etcd reject", "stop it gracefully");
      assertThatCode(() -> replay("3.7.0", txn)).doesNotThrowAnyException();
    }
  }

  @Test
  void continuesAfterWhatEveryReleaseRejects() {
    for (PutRequest.Builder put :
        List.of(put("x"), put("w").setLease(7), put("w").setIgnoreValue(true))) {
      assertThatCode(() -> replay("3.5.0", txn(put))).doesNotThrowAnyException();
    }
  }
}
