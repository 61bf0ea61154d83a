package io.quorate.tools.revert;

import io.quorate.base.Bytes;
import java.util.List;

/**
 * What the revert of a deletion leaves different from the state before it, most relevant first.
 *
 * @param prefix with which a command reverts the other deletions
 * @param managed how many more objects are gone that controllers replace, or that had finished
 * @param omissions why there may be more
 */
public record Remainder(
    Bytes prefix,
    List<Deleted> deleted,
    List<Single> singles,
    long managed,
    List<String> omissions) {
  /** The number of missing or terminating keys of a deletion, and at least one of their names. */
  public record Deleted(DeletionId id, long keys, List<Bytes> names) {}

  /**
   * A key that had its earlier value at {@code revision}, and that no listed deletion restores.
   *
   * @param writes since then
   * @param isDeleted whether it was deleted while its lease is alive, rather than overwritten
   */
  public record Single(Bytes key, long revision, long writes, boolean isDeleted) {}

  static Remainder none(List<String> omissions) {
    return new Remainder(Bytes.EMPTY, List.of(), List.of(), 0, omissions);
  }
}
