package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdException;
import io.quorate.base.Redirects;
import io.quorate.net.grpc.LocalCalls;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.node.Availability.State;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RedirectInterceptorTest {
  private static final Map<String, Map<String, String>> CLIENTS =
      Map.of(
          "other", Map.of(),
          "go", Map.of("client-api-version", "3.7"),
          "go with hasleader", Map.of("client-api-version", "3.7", "hasleader", "true"));

  private final FakeMemberFacts facts = new FakeMemberFacts();
  private final List<Runnable> timers = new ArrayList<>();
  private boolean hasCaughtUp = true;

  private RedirectInterceptor interceptor(State state) {
    return new RedirectInterceptor(
        () -> state, facts, () -> hasCaughtUp, (pause, task) -> timers.add(task));
  }

  private static RequestContext context(String method, String client) {
    return RequestContext.of("/etcdserverpb." + method, CLIENTS.get(client));
  }

  private String call(State state, String method, String client, MessageLite request) {
    String[] name = method.split("/");
    List<String> outcome = new ArrayList<>();
    MethodTable table =
        MethodTable.builder()
            .unary("etcdserverpb." + name[0], name[1], (c, a, o, l, reply) -> outcome.add("served"))
            .intercept(interceptor(state))
            .build();
    RequestContext context = context(method, client);
    new LocalCalls(table)
        .call(context, context.path(), request, RangeResponse.parser())
        .whenComplete(
            (response, failure) -> outcome.add(((EtcdException) failure.getCause()).text()));
    for (Runnable timer : timers) {
      outcome.add("later:");
      timer.run();
    }
    return String.join(" ", outcome);
  }

  @ParameterizedTest
  @CsvSource({
    "SERVING, KV/Put, go, served",
    "LAGGING, KV/Put, go, later: there is no connection available",
    "LAGGING, KV/Put, other, served",
    "ISOLATED, KV/Range, go, later: there is no connection available",
    "ISOLATED, KV/Put, go with hasleader, served",
    "ISOLATED, Maintenance/Status, go, served",
    "ISOLATED, Cluster/MemberList, go, served"
  })
  void aCallIsEitherServedOrRefused(State state, String method, String client, String outcome) {
    facts.leader = false;
    assertThat(call(state, method, client, RangeRequest.getDefaultInstance())).isEqualTo(outcome);
  }

  @Test
  void serializableReadsAreServed() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    RangeRequest range =
        txn.addSuccessBuilder().getRequestRangeBuilder().setSerializable(true).build();
    assertThat(call(State.ISOLATED, "KV/Range", "go", range)).isEqualTo("served");
    assertThat(call(State.ISOLATED, "KV/Txn", "go", txn.build())).isEqualTo("served");
    txn.addFailureBuilder().getRequestPutBuilder();
    assertThat(call(State.ISOLATED, "KV/Txn", "go", txn.build()))
        .isEqualTo("later: " + Redirects.FOR_GO_CLIENT);
  }

  @ParameterizedTest
  @CsvSource({
    "LAGGING, Watch/Watch, go, true, false",
    "ISOLATED, Watch/Watch, go, false, false",
    "ISOLATED, Lease/LeaseKeepAlive, go, true, true",
    "LAGGING, Lease/LeaseKeepAlive, go, false, true",
    "ISOLATED, Lease/LeaseKeepAlive, other, false, false",
    "LAGGING, Lease/LeaseKeepAlive, go, true, false",
    "SERVING, Lease/LeaseKeepAlive, go, false, false",
    "LAGGING, Maintenance/Snapshot, go, false, false"
  })
  void aStreamEndsOnlyIfItCannotWork(
      State state, String method, String client, boolean hasLeader, boolean ends) {
    facts.leader = hasLeader;
    assertThat(interceptor(state).refusalOfStream(context(method, client)) != null).isEqualTo(ends);
  }

  @Test
  void renewalsDoNotWaitForAMemberThatIsStarting() {
    RequestContext renewals = context("Lease/LeaseKeepAlive", "go");
    assertThat(interceptor(State.LAGGING).refusalOfStream(renewals)).isNull();
    hasCaughtUp = false;
    assertThat(interceptor(State.LAGGING).refusalOfStream(renewals)).isNotNull();
  }

  @Test
  void aStreamThatTheClientWouldNotOpenAgainIsNeverRefused() {
    hasCaughtUp = false;
    assertThat(interceptor(State.LAGGING).refusalOfStream(context("KV/RangeStream", "go")))
        .isNull();
  }

  @Test
  void aNewStreamIsRefusedAfterAPause() {
    RequestContext watch = context("Watch/Watch", "go");
    FakeResponseStream out = new FakeResponseStream();
    hasCaughtUp = false;
    interceptor(State.LAGGING).stream(watch.path(), (context, o) -> fail("opened"))
        .open(watch, out);
    assertThat(out.isClosed()).isFalse();
    timers.forEach(Runnable::run);
    assertThat(out.status()).isEqualTo("unavailable there is no connection available");
  }
}
