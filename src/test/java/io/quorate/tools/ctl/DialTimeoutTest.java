package io.quorate.tools.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * As in etcdctl, a given {@code --dial-timeout} alone limits the login, which fails with status 2.
 */
class DialTimeoutTest {
  private static final int LOGIN_FAILED = 2;

  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());

  private CtlRun get(String dialTimeout) {
    return CtlRun.of(
        member.endpoint(),
        "get",
        "k",
        "--user=alice:secret",
        "--command-timeout=200ms",
        "--dial-timeout=" + dialTimeout);
  }

  @Test
  void loginMayTakeLongerThanARequest() {
    member.on(RpcMethods.AUTHENTICATE, call -> member.resume(RpcMethods.AUTHENTICATE));
    assertThat(get(WaitLimit.SECONDS + "s").exit()).isNotEqualTo(LOGIN_FAILED);
  }

  @Test
  void loginEndsAtTheDialTimeout() {
    member.on(RpcMethods.AUTHENTICATE, call -> {});
    CtlRun run = get("500ms");
    assertThat(run.exit()).isEqualTo(LOGIN_FAILED);
    assertThat(run.err())
        .contains("raise --dial-timeout")
        .endsWith("Error: context deadline exceeded\n");
  }

  @Test
  void byDefaultLoginHasTheTimeOfARequestToo() {
    Executor late = CompletableFuture.delayedExecutor(2500, TimeUnit.MILLISECONDS);
    member.on(
        RpcMethods.AUTHENTICATE, call -> late.execute(() -> call.fail(EtcdError.AUTH_FAILED)));
    CtlRun run =
        CtlRun.of(
            member.endpoint(),
            "get",
            "k",
            "--user=alice:secret",
            "--command-timeout=" + WaitLimit.SECONDS + "s");
    assertThat(run.err()).contains(EtcdError.AUTH_FAILED.text());
  }
}
