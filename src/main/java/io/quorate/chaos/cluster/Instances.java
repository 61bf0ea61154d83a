package io.quorate.chaos.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The groups of clients that have proxies of their own. Only the event loop uses it. */
final class Instances {
  private final Map<String, Map<String, String>> addresses = new HashMap<>();
  private final Set<String> cutOff = new HashSet<>();
  private Set<String> candidates = Set.of();
  private CompletableFuture<String> caught = new CompletableFuture<>();
  private @Nullable Consumer<ObservedCall> observer;

  void observe(Consumer<ObservedCall> calls) {
    observer = calls;
  }

  /** {@code own} has the instance's address for each one that a member advertises. */
  void add(String name, Map<String, String> own) {
    addresses.put(name, own);
  }

  /** Returns the tap for a new connection; null if nobody observes calls. */
  @Nullable CallTap tap(String instance, CallTap.Gate gate) {
    return observer == null
        ? null
        : new CallTap(instance, addresses.getOrDefault(instance, Map.of()), observer, gate);
  }

  /** Cuts off the first of {@code names} that writes; the future gets its name. */
  CompletableFuture<String> cutOffAtWrite(Set<String> names) {
    candidates = names;
    caught = new CompletableFuture<>();
    return caught;
  }

  void onWrite(String instance) {
    if (candidates.contains(instance) && caught.complete(instance)) {
      cutOff.add(instance);
    }
  }

  void setCutOff(String instance, boolean isCutOff) {
    var _ = isCutOff ? cutOff.add(instance) : cutOff.remove(instance);
  }

  boolean isCutOff(String instance) {
    return cutOff.contains(instance);
  }
}
