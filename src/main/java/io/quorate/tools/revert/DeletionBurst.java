package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import io.quorate.base.GoText;
import io.quorate.proto.own.Deletion;
import io.quorate.tools.values.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletions in one place that followed each other closely. A place is a Kubernetes namespace, or
 * one level of the key tree.
 *
 * @param first the revision of the earliest
 * @param unixSeconds its time; 0 if it is unknown
 * @param prefix the key, or what all keys begin with
 */
public record DeletionBurst(
    long first, long unixSeconds, long keys, Bytes prefix, Optional<String> namespace) {
  /** Pods take 30 seconds to end by default, and their namespace waits for them. */
  private static final long NAMESPACE_PAUSE_SECONDS_MAX = 45;

  private static final long PAUSE_SECONDS_MAX = 5;

  /** How many deletions are read for one list. */
  private static final int DELETIONS_MAX = 1_000_000;

  /** The newest {@code limit} bursts among {@code deletions}, which are newest first. */
  static List<DeletionBurst> of(Stream<Deletion> deletions, long limit) {
    List<DeletionBurst> bursts = new ArrayList<>();
    Map<String, Integer> open = new HashMap<>();
    long oldest = 0;
    for (Iterator<Deletion> all = deletions.limit(DELETIONS_MAX).iterator(); all.hasNext(); ) {
      DeletionBurst next = of(all.next());
      Integer at = open.get(next.place());
      if (at != null && bursts.get(at).follows(next)) {
        bursts.set(at, bursts.get(at).after(next));
        oldest = next.unixSeconds;
      } else if (bursts.size() < limit) {
        open.put(next.place(), bursts.size());
        bursts.add(next);
        oldest = next.unixSeconds;
      } else if (oldest == 0 || oldest - next.unixSeconds > NAMESPACE_PAUSE_SECONDS_MAX) {
        break;
      }
    }
    return bursts;
  }

  private static DeletionBurst of(Deletion one) {
    Bytes prefix = Bytes.wrap(one.getPrefix().toByteArray());
    return new DeletionBurst(
        one.getRevision(),
        one.getUnixSeconds(),
        one.getKeys(),
        prefix,
        KubernetesNamespace.nameIn(prefix));
  }

  private String place() {
    String key = Values.line(prefix);
    return namespace.orElse(key.substring(0, key.lastIndexOf('/') + 1));
  }

  private boolean follows(DeletionBurst earlier) {
    long pauseMax = namespace.isPresent() ? NAMESPACE_PAUSE_SECONDS_MAX : PAUSE_SECONDS_MAX;
    return unixSeconds > 0 && Math.abs(unixSeconds - earlier.unixSeconds) <= pauseMax;
  }

  private DeletionBurst after(DeletionBurst earlier) {
    int common = Arrays.mismatch(prefix.unsafeArray(), earlier.prefix.unsafeArray());
    return new DeletionBurst(
        earlier.first,
        earlier.unixSeconds,
        keys + earlier.keys,
        common < 0 ? prefix : prefix.slice(0, common),
        namespace);
  }

  /** The key of its namespace. */
  public Optional<Bytes> namespaceKey() {
    return namespace.map(
        name -> Bytes.utf8(KubernetesNamespace.ROOT + KubernetesNamespace.SELF + "/" + name));
  }

  DeletionBurst beginningAfter(long revision) {
    return new DeletionBurst(revision + 1, unixSeconds, keys, prefix, namespace);
  }

  /** The place, in one line. */
  public String where() {
    return keys == 1 || namespace.isEmpty()
        ? Values.line(prefix) + (keys == 1 ? "" : "*")
        : "namespace " + GoText.escape(namespace.get(), "");
  }
}
