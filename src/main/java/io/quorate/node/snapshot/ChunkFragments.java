package io.quorate.node.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits the chunks of a snapshot into fragments that fit into a frame, and joins them again. A
 * chunk holds at least one row, and a row may be larger than a frame. Each fragment begins with a
 * byte that says whether more of its chunk follows. Not thread-safe.
 */
final class ChunkFragments {
  /** The most bytes of a chunk in one fragment. */
  static final int FRAGMENT_BYTES_MAX = 512 * 1024;

  /** The largest chunk that is joined. */
  private static final int CHUNK_BYTES_MAX = 256 << 20;

  private static final byte LAST = 0;
  private static final byte MORE = 1;

  private Bytes partial = Bytes.EMPTY;

  /** The fragments of {@code chunk}. */
  static List<Bytes> split(Bytes chunk) {
    List<Bytes> fragments = new ArrayList<>();
    int from = 0;
    do {
      int to = Math.min(chunk.size(), from + FRAGMENT_BYTES_MAX);
      byte[] fragment = new byte[1 + to - from];
      fragment[0] = to == chunk.size() ? LAST : MORE;
      System.arraycopy(chunk.unsafeArray(), from, fragment, 1, to - from);
      fragments.add(Bytes.wrap(fragment));
      from = to;
    } while (from < chunk.size());
    return fragments;
  }

  /** Adds a fragment; returns the chunk if this was its last one, else null. */
  @Nullable Bytes add(Bytes fragment) {
    Check.that(
        partial.size() + fragment.size() <= CHUNK_BYTES_MAX,
        "chunk of more than %d bytes",
        CHUNK_BYTES_MAX);
    Bytes part = fragment.slice(1, fragment.size());
    Bytes chunk = partial.isEmpty() ? part : partial.concat(part);
    boolean last = fragment.at(0) == LAST;
    partial = last ? Bytes.EMPTY : chunk;
    return last ? chunk : null;
  }
}
