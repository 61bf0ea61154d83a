package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.AuthEnableRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client may begin a Snapshot call, and send its request much later. */
class LateSnapshotRequestTest {
  @Test
  void needsTheRightsOfTheStateThatItGets(@TempDir Path dir) throws IOException {
    try (TestMember member = new TestMember(dir)) {
      member.addUser(TestMember.NOBODY, "root", "root");
      TestCall early = member.open(TestMember.NOBODY, "Maintenance/Snapshot").read(2);
      member.call(TestMember.NOBODY, "Auth/AuthEnable", AuthEnableRequest.getDefaultInstance());

      early.send(new byte[0]).end().read(Integer.MAX_VALUE - 2);

      assertThat(early.status().getDescription()).isEqualTo(EtcdError.USER_EMPTY.text());
      assertThat(early.messages()).isEmpty();
    }
  }
}
