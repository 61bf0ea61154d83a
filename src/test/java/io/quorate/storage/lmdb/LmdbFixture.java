package io.quorate.storage.lmdb;

import io.quorate.core.mvcc.KvStoreHarness;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A new store for each test. */
abstract class LmdbFixture {
  @TempDir Path dir;
  @AutoClose LmdbDisk disk;
  KvStoreHarness harness;

  @BeforeEach
  void openStore() {
    disk = new LmdbDisk(dir);
    harness = new KvStoreHarness(disk);
  }
}
