package io.quorate.tools.backup;

/**
 * Protects the chunks of one part. What is sealed can only be opened as the same chunk of the same
 * part: chunks cannot be altered, reordered, cut off or exchanged unnoticed. Not thread-safe.
 */
interface ChunkSeal {
  /** How much longer a sealed chunk is, in bytes. */
  int overheadBytes();

  /** Seals the first {@code length} bytes of {@code from}, chunk {@code index} of its part. */
  byte[] seal(long index, boolean isLast, byte[] from, int length);

  /** Opens a sealed chunk; throws {@link BackupException} if it is not the expected one. */
  byte[] open(long index, boolean isLast, byte[] sealed) throws BackupException;
}
