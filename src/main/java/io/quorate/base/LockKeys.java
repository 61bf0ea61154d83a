package io.quorate.base;

/**
 * Recognizes the keys of locks and elections. Only their owners may create or delete them: a key
 * that returns blocks all other contenders, and one that vanishes admits a second holder.
 */
public final class LockKeys {
  private LockKeys() {}

  /**
   * Whether {@code key} ends in its own {@code lease}, in hexadecimal, as etcd's recipes write it.
   */
  public static boolean isLockKey(Bytes key, long lease) {
    Bytes id = Bytes.utf8(Long.toString(lease, 16));
    int start = key.size() - id.size();
    return lease != 0
        && start > 0
        && key.slice(start, key.size()).equals(id)
        && !Character.isLetterOrDigit(key.at(start - 1) & 0xff);
  }
}
