package io.quorate.server.soak;

/** What must not keep growing. */
enum Figure {
  HEAP_KIB(512),
  NATIVE_KIB(2 << 10),
  THREADS(2),
  DESCRIPTORS(2),
  SERIES(1),
  /** What counts towards the quota. */
  IN_USE_KIB(1 << 10),
  /** LMDB's file never shrinks, so it grows at each stall that is longer than all before. */
  STORE_KIB(8 << 10),
  /** The backup job keeps three copies of that file. */
  BACKUPS_KIB(24 << 10),
  /** All other files of a member: the log, the undo history and temporary files. */
  DISK_KIB(4 << 10),
  FILES(3);

  /** By how much it may rise from one quarter of a run to the next. */
  final long tolerance;

  Figure(long tolerance) {
    this.tolerance = tolerance;
  }
}
