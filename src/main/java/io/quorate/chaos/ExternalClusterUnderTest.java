package io.quorate.chaos;

import io.quorate.chaos.cluster.Hook;
import io.quorate.chaos.cluster.MemberEndpoint;
import io.quorate.chaos.nemesis.ExternalFaultTarget;
import io.quorate.chaos.nemesis.FaultTarget;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.client.Client;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * A cluster that the harness did not start. It must be new, since checkers need all changes from
 * revision 1.
 */
final class ExternalClusterUnderTest implements ClusterUnderTest {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);

  private final Map<String, String> endpoints;
  private final Hook hook;
  private final List<Kind> kinds;

  /**
   * Asks the hook for its faults.
   *
   * @throws IOException if the hook fails or has none of the requested faults
   */
  ExternalClusterUnderTest(Target.External target, Options options, Consumer<String> log)
      throws IOException {
    this.endpoints = target.endpoints();
    this.hook = new Hook(target.hook());
    Set<Kind> possible =
        target.hook().isEmpty()
            ? ExternalFaultTarget.withoutHook()
            : ExternalFaultTarget.kinds(hook);
    EnumSet<Kind> missing = EnumSet.copyOf(options.faults());
    missing.removeAll(possible);
    if (!missing.isEmpty()) {
      log.accept(
          "without "
              + String.join(", ", missing.stream().map(Kind::label).toList())
              + ": the hook does not support them");
    }
    this.kinds = options.faults().stream().filter(possible::contains).toList();
    if (kinds.isEmpty()) {
      throw new IOException("this hook supports none of the faults");
    }
  }

  @Override
  public String title() {
    return "the cluster at " + String.join(", ", endpoints.values());
  }

  @Override
  public List<String> memberNames() {
    return List.copyOf(endpoints.keySet());
  }

  @Override
  public List<Kind> possibleFaults() {
    return kinds;
  }

  @Override
  public void prepare() throws IOException {
    for (Map.Entry<String, String> each : endpoints.entrySet()) {
      try (Client client =
          Client.at(each.getValue())
              .withoutMemberSync()
              .withoutConnectionLog()
              .callTimeout(ANSWER_WITHIN)
              .open()) {
        Maintenance.Status _ = client.maintenance().status().toCompletableFuture().join();
        long revision = client.range(Range.of("nothing")).toCompletableFuture().join().revision();
        if (revision != 1) {
          throw new IOException(
              each.getKey() + " is at revision " + revision + "; a run needs a new cluster");
        }
      } catch (CompletionException | IllegalArgumentException e) {
        Throwable cause = e.getCause();
        throw new IOException(
            each.getKey()
                + " at "
                + each.getValue()
                + " is not a member: "
                + (cause == null ? e : cause).getMessage(),
            e);
      }
    }
  }

  @Override
  public Map<String, String> endpoints() {
    return endpoints;
  }

  @Override
  public FaultTarget faultTarget() {
    List<MemberEndpoint> members =
        endpoints.entrySet().stream()
            .map(it -> new MemberEndpoint(it.getKey(), it.getValue()))
            .toList();
    return new ExternalFaultTarget(members, hook);
  }

  @Override
  public void close() {}
}
