package io.quorate.client.recipe;

import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Product;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs all tests of a class with one server and one client: on Quorate, and then on etcd. */
@ParameterizedClass
@EnumSource(Product.class)
abstract class RecipeFixture {
  /** Longer than any test waits, so that neither an expiry nor a keep-alive can make one pass. */
  static final Duration TTL = Duration.ofMinutes(10);

  static final Duration WITHIN = Duration.ofSeconds(60);

  @TempDir static Path folder;
  static ServerProcess server;
  static Client client;

  @Parameter Product product;

  @BeforeParameterizedClassInvocation
  static void openServer(Product product) throws IOException {
    server =
        ServerProcess.start(
            product.server(), Files.createTempDirectory(folder, "server"), List.of());
    client = open();
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void closeServer() {
    if (server != null) {
      client.close();
      server.close();
      server = null;
    }
  }

  static Client open() {
    return Client.at(server.clientUrl()).callTimeout(WITHIN).attemptTimeout(WITHIN).open();
  }

  static Client open(InterceptingProxy between) {
    return Client.at(between.endpoint()).withoutMemberSync().callTimeout(WITHIN).open();
  }

  static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(WITHIN).until(condition);
  }

  static long keys(String name) {
    return Stages.get(client.count(Interval.prefix(name + "/")));
  }

  static void awaitKeys(String name, long count) {
    until(() -> keys(name) == count);
  }

  /** The keys of the contenders, oldest first. */
  static List<KeyValue> queue(String name) {
    return Stages.get(
            client.range(Range.prefix(name + "/").sorted(Range.SortBy.CREATE_REVISION, false)))
        .kvs();
  }

  /** Compacts all changes so far. */
  static void compact() {
    Stages.get(client.put("compacted", "once"));
    Stages.get(client.compact(Stages.get(client.put("compacted", "twice")).revision(), true));
  }
}
