package io.quorate.core.mvcc;

/** Accounts for the memory of the pairs that a response collects. */
public interface PairMeter {
  /** A meter that refuses nothing. */
  PairMeter UNLIMITED = bytes -> {};

  /**
   * Accounts for {@code bytes} more of the heap, or for less if that is negative.
   *
   * @throws io.quorate.base.EtcdException if the response may not have that much
   */
  void add(long bytes);
}
