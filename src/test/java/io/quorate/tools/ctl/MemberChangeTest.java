package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MemberChangeTest {
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());

  private String addFailingWith(EtcdError error) {
    member.on(RpcMethods.MEMBER_ADD, call -> call.fail(error));
    CtlRun run = CtlRun.of(member.endpoint(), "member", "add", "b", "--peer-urls=http://b:2380");
    assertThat(run.exit()).isOne();
    assertThat(run.err()).endsWith(error.text() + "\n");
    return run.err();
  }

  @Test
  void saysWhatToDoAboutAnUnhealthyCluster() {
    assertThat(addFailingWith(EtcdError.UNHEALTHY)).contains("Wait, and try again");
    assertThat(addFailingWith(EtcdError.MEMBER_NOT_ENOUGH_STARTED)).doesNotContain("Wait");
  }
}
