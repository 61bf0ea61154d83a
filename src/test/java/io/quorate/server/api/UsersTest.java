package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.core.auth.User;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users of a member that starts again. */
class UsersTest {
  private static final RangeRequest READ =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setSerializable(true).build();

  @TempDir Path folder;

  /** Serializable reads are answered before the log is replayed. */
  @Test
  void areKnownBeforeTheFirstRead() throws IOException {
    try (TestMember member = new TestMember(folder)) {
      member.addUser(TestMember.NOBODY, "root", "root");
      member.call(TestMember.NOBODY, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());
      Stages.get(member.node().maintenance().defragment());
    }
    try (TestMember member = new TestMember(folder)) {
      assertThat(member.usersAtStart()).extracting(User::name).containsExactly("root");
      assertThat(member.refusal(TestMember.NOBODY, "KV/Range", READ))
          .isEqualTo(EtcdError.USER_EMPTY.text());
      assertThat(member.refusal(member.login("root"), "KV/Range", READ)).isEmpty();
    }
  }
}
