package io.quorate.server.load;

import io.quorate.server.load.Member.Metrics;
import java.util.Map;
import java.util.Set;

/** Compares the account of a member with its live heap, and with the account when it was idle. */
final class AccountCheck {
  /** What the heap may hold beyond the account, such as the data of classes that load late. */
  private static final long MARGIN_BYTES = Long.getLong("load.margin", 16) << 20;

  /** Several uses may count the same array, and a use may reserve before it allocates. */
  private static final int OVERESTIMATE_MAX = 4;

  /** Heap and account cannot be read at the same moment, so one difference proves nothing. */
  private static final int SAMPLES_MAX = 3;

  /** These uses keep their memory until a checkpoint, or until newer data replaces it. */
  private static final Set<String> CACHES = Set.of("log", "memtables", "events");

  private final Member member;
  private final long idleBytes;
  private final Metrics idle;

  /** Takes the present state of {@code member} as its idle state. */
  AccountCheck(Member member) throws Exception {
    this.member = member;
    this.idleBytes = member.liveBytes();
    this.idle = member.metrics();
  }

  /** Asserts that the account is close to the live heap, and returns both in words. */
  String assertCloseToHeap() throws Exception {
    for (int sample = 1; ; sample++) {
      long before = member.metrics().account();
      long live = member.liveBytes();
      Metrics after = member.metrics();
      long heap = live - (idleBytes - idle.account());
      String figures = "heap %+d MiB, account %d MiB".formatted(heap >> 20, after.account() >> 20);
      if (heap <= Math.max(before, after.account()) + MARGIN_BYTES
          && Math.min(before, after.account())
              <= OVERESTIMATE_MAX * Math.max(0, heap) + MARGIN_BYTES) {
        return figures;
      }
      if (sample == SAMPLES_MAX) {
        throw new AssertionError(
            "the account of %s is far from its heap: %s, %s"
                .formatted(member.process.name(), figures, after.uses()));
      }
    }
  }

  /** The bytes by which uses other than caches exceed their idle state. */
  Map<String, Long> leftOver() throws Exception {
    Map<String, Long> before = idle.uses();
    Map<String, Long> uses = member.metrics().uses();
    uses.replaceAll((use, bytes) -> bytes - before.getOrDefault(use, 0L));
    uses.entrySet().removeIf(use -> use.getValue() <= 0 || CACHES.contains(use.getKey()));
    return uses;
  }
}
