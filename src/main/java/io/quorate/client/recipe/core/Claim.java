package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;

/**
 * A key that this program holds through a share. Thread-safe.
 *
 * @param fence the create revision of the key, which is a fencing token
 */
public record Claim(Share share, Bytes key, long fence) {
  /** True in a transaction as long as the key exists. */
  public Compare guard() {
    return Compare.number(key, Compare.Field.CREATE_REVISION, Compare.Is.EQUAL, fence);
  }
}
