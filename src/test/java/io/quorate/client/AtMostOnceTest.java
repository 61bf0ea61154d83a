package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes take effect at most once, and their reported outcome is true, whatever fails. */
@Tag("slow")
class AtMostOnceTest {
  private static final int WRITES = 600;

  private final FakeStore store = new FakeStore();
  private final Random random = new Random(1);

  /** Randomly adds a network fault for the message that contains a key. */
  private void injectFault(Http2FaultProxy proxy, String key) {
    switch (random.nextInt(150)) {
      case 0 ->
          proxy.on(
              key,
              (connection, frame) ->
                  connection.reset(frame.stream(), Http2FaultProxy.REFUSED_STREAM));
      case 1 ->
          proxy.on(
              key,
              (connection, frame) ->
                  connection.goAway(frame.stream() - 2, Http2FaultProxy.NO_ERROR));
      case 2 -> proxy.on(key, (connection, frame) -> connection.cut());
      case 3 ->
          proxy.on(
              key,
              (connection, frame) -> {
                connection.forward(frame);
                connection.cut();
              });
      case 4 ->
          proxy.on(
              key,
              (connection, frame) -> {
                connection.forward(frame);
                connection.reset(frame.stream(), Http2FaultProxy.INTERNAL_ERROR);
              });
      case 5 ->
          proxy.on(
              key,
              (connection, frame) -> {
                connection.forward(frame);
                connection.goAway(frame.stream(), Http2FaultProxy.ENHANCE_YOUR_CALM);
                connection.cut();
              });
      default -> {}
    }
  }

  private void injectErrors(FakeGrpcMember member) {
    member.on(
        RpcMethods.PUT,
        call -> {
          switch (random.nextInt(30)) {
            case 0 -> call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
            case 1 -> call.fail(EtcdError.NO_LEADER);
            case 2 -> {
              call.perform();
              call.fail(EtcdError.TIMEOUT);
            }
            case 3 -> {
              call.perform();
              call.fail(Status.UNKNOWN.withDescription("a proxy broke"));
            }
            case 4 -> call.fail(EtcdError.NO_SPACE);
            case 5 -> {
              call.perform();
              call.fail(Status.CANCELLED);
            }
            default -> call.answer();
          }
        });
  }

  /** The number of writes of each key. */
  private Map<String, Integer> written() {
    Map<String, Integer> times = new HashMap<>();
    store
        .history()
        .forEach(revision ->
            revision
                .events()
                .forEach(e -> times.merge(e.getKv().getKey().toStringUtf8(), 1, Integer::sum)));
    return times;
  }

  @Test
  void appliesWritesAtMostOnceAndReportsThemTruthfully() {
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        FakeGrpcMember two = new FakeGrpcMember(store);
        Http2FaultProxy first = new Http2FaultProxy(one);
        Http2FaultProxy second = new Http2FaultProxy(two);
        Client client =
            Client.at(first.endpoint(), second.endpoint())
                .withoutMemberSync()
                .callTimeout(Duration.ofSeconds(5))
                .attemptTimeout(Duration.ofSeconds(1))
                .open()) {
      injectErrors(one);
      injectErrors(two);
      Map<String, CompletionStage<PutResult>> calls = new HashMap<>();
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < WRITES; i++) {
        String key = "key-%05d.".formatted(i);
        keys.add(key);
        injectFault(first, key);
        injectFault(second, key);
        calls.put(key, client.put(key, "v"));
        if (i % 10 == 9) {
          Stages.get(calls.get(key).handle((put, why) -> 1));
        }
      }
      Map<String, Throwable> failures = new HashMap<>();
      for (String key : keys) {
        // One stage for both, since two dependent stages may run in any order.
        Stages.get(
            calls
                .get(key)
                .handle((put, why) -> {
                  if (why != null) {
                    failures.put(key, why);
                  }
                  return 1;
                }));
      }
      assertTrue(keys, failures);
    }
  }

  private void assertTrue(List<String> keys, Map<String, Throwable> failures) {
    Map<String, Integer> times = written();
    int done = 0;
    for (String key : keys) {
      Throwable why = failures.get(key);
      int count = times.getOrDefault(key, 0);
      if (why == null) {
        assertThat(count).as(key).isEqualTo(1);
        done++;
      } else if (why instanceof ClientException.Ambiguous) {
        assertThat(count).as("%s %s", key, why).isLessThanOrEqualTo(1);
      } else {
        assertThat(why)
            .isInstanceOfAny(ClientException.Refused.class, ClientException.Unavailable.class);
        assertThat(count).as("%s %s", key, why).isZero();
      }
    }
    assertThat(done).isGreaterThan(WRITES / 3);
    assertThat(failures).hasSizeGreaterThan(WRITES / 20);
  }
}
