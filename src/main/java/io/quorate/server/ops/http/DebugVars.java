package io.quorate.server.ops.http;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.core.raft.RoleKind;
import io.quorate.node.Node;
import io.quorate.node.raft.RaftDetails;
import io.quorate.node.raft.RaftStatus;
import io.quorate.platform.os.CurrentProcess;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Renders the response of {@code /debug/vars}: the JSON object of etcd, whose numbers of Go's
 * memory are those of the JVM. Loaded with the first request.
 */
final class DebugVars {
  private DebugVars() {}

  /** Completes with the current values of {@code node} and its process. */
  static CompletionStage<String> render(Node node) {
    return node.requests()
        .details()
        .thenApplyAsync(
            details -> render(node.memberId(), node.state().status(), details),
            node.threads().readerPool());
  }

  private static String render(long member, RaftStatus raft, RaftDetails details) {
    return "{\n\"cmdline\": ["
        + Arrays.stream(CurrentProcess.commandLine())
            .map(DebugVars::quote)
            .collect(Collectors.joining(","))
        + "],\n\"file_descriptor_limit\": "
        + fileDescriptors()
        + ",\n\"memstats\": "
        + memory()
        + ",\n\"raft.status\": "
        + raft(member, raft, details)
        + "\n}\n";
  }

  private static String quote(String text) {
    return '"' + String.valueOf(JsonStringEncoder.getInstance().quoteAsCharArray(text)) + '"';
  }

  private static long fileDescriptors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : 0;
  }

  private static String memory() {
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
    long collections = 0;
    long pauseMillis = 0;
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      collections += collector.getCollectionCount();
      pauseMillis += collector.getCollectionTime();
    }
    return String.format(
        Locale.ROOT,
        "{\"Alloc\":%d,\"Sys\":%d,\"HeapAlloc\":%d,\"HeapSys\":%d,\"HeapIdle\":%d,\"HeapInuse\":%d,"
            + "\"PauseTotalNs\":%d,\"NumGC\":%d}",
        heap.getUsed(),
        heap.getCommitted() + other.getCommitted(),
        heap.getUsed(),
        heap.getCommitted(),
        heap.getCommitted() - heap.getUsed(),
        heap.getUsed(),
        TimeUnit.MILLISECONDS.toNanos(pauseMillis),
        collections);
  }

  private static String raft(long member, RaftStatus raft, RaftDetails details) {
    return String.format(
        Locale.ROOT,
        "{\"id\":\"%x\",\"term\":%d,\"vote\":\"%x\",\"commit\":%d,\"lead\":\"%x\","
            + "\"raftState\":\"%s\",\"applied\":%d,\"progress\":{%s}}",
        member,
        raft.term(),
        details.vote(),
        raft.commit(),
        raft.leader(),
        nameOf(raft.role()),
        raft.applied(),
        details.replicas().stream()
            .map(replica ->
                String.format(
                    Locale.ROOT,
                    "\"%x\":{\"match\":%d,\"next\":%d,\"state\":\"State%s\"}",
                    replica.id(),
                    replica.match(),
                    replica.next(),
                    replica.state()))
            .collect(Collectors.joining(",")));
  }

  /** The name in etcd. */
  private static String nameOf(RoleKind role) {
    return switch (role) {
      case FOLLOWER -> "StateFollower";
      case PRE_CANDIDATE -> "StatePreCandidate";
      case CANDIDATE -> "StateCandidate";
      case LEADER -> "StateLeader";
    };
  }
}
