package io.quorate.node.takeover;

import io.quorate.base.Bytes;
import io.quorate.base.Incarnation;
import io.quorate.node.datadir.TakeoverDir;
import io.quorate.node.etcdformat.EtcdMember;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.node.store.RestoredStore;
import io.quorate.node.takeover.PeerStatus.Pending;
import io.quorate.node.takeover.PeerStatus.Store;
import io.quorate.platform.files.DurableFile;
import io.quorate.platform.files.MappedFiles;
import io.quorate.platform.files.SteadyOutput;
import io.quorate.platform.log.Progress;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;

/** The converted store beside etcd's files. One thread writes it, and others may read. Blocks. */
final class PreparedStore {
  private static final int CHUNK_BYTES = 1 << 20;

  private final TakeoverDir dir;
  private final EtcdMember etcd;
  private final Progress progress = Progress.current();
  private volatile Pending status;

  /** Keeps the store of an earlier attempt if it is current, since others may have committed it. */
  PreparedStore(TakeoverDir dir, EtcdMember etcd) throws IOException {
    this.dir = dir;
    this.etcd = etcd;
    this.status = statusIn(dir, etcd.state());
    discardIncomplete();
  }

  static Pending statusIn(TakeoverDir dir, EtcdState etcd) throws IOException {
    return Files.exists(dir.prepared())
        ? Pending.decode(Bytes.wrap(Files.readAllBytes(dir.prepared()))).restartedWith(etcd)
        : new Pending(etcd, Optional.empty());
  }

  Pending status() {
    return status;
  }

  /** Frees the space of a store that no member will use. */
  void discardIncomplete() throws IOException {
    if (status.prepared().isEmpty()) {
      dir.discard();
    }
  }

  void convert(long term, boolean compresses, LongConsumer progress) throws IOException {
    begin();
    etcd.writeTo(dir.store(), compresses, progress);
    long incarnation = Incarnation.draw(new SecureRandom());
    RestoredStore.continueCluster(dir.store(), etcd.state().members(), term, incarnation);
    complete(describe(incarnation, etcd.state().last()));
  }

  /**
   * Copies {@code store} from {@code chunks}, by offset, and compares it with the own data. Gives
   * up at an empty chunk.
   *
   * @param compared gets the number of bytes compared so far
   */
  void copy(Store store, LongFunction<Bytes> chunks, LongConsumer compared) throws IOException {
    begin();
    Path file = LmdbStore.createFirst(dir.store());
    try (FileChannel channel = MappedFiles.create(file)) {
      SteadyOutput out = new SteadyOutput(channel);
      for (long offset = 0; offset < store.bytes(); ) {
        Bytes chunk = chunks.apply(offset);
        if (chunk.isEmpty()) {
          return;
        }
        out.write(ByteBuffer.wrap(chunk.unsafeArray()));
        offset += chunk.size();
      }
      channel.force(true);
    }
    DurableFile.syncName(file);
    LmdbStore.useFirst(dir.store());
    if (!describe(store.incarnation(), store.last()).equals(store)) {
      throw new IOException("the copy of the converted store has a wrong checksum");
    }
    etcd.checkContinuedBy(file, compared);
    complete(store);
  }

  /** The chunk at {@code offset}; empty if this is no longer the store of {@code incarnation}. */
  synchronized Bytes chunk(long incarnation, long offset) throws IOException {
    return status.prepared().filter(store -> store.incarnation() == incarnation).isPresent()
        ? Bytes.wrap(read(offset))
        : Bytes.EMPTY;
  }

  private byte[] read(long offset) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(LmdbStore.file(dir.store()).toFile(), "r")) {
      byte[] chunk = new byte[(int) Math.max(0, Math.min(CHUNK_BYTES, file.length() - offset))];
      file.seek(offset);
      file.readFully(chunk);
      return chunk;
    }
  }

  private Store describe(long incarnation, EtcdState.LogEnd last) throws IOException {
    long bytes = Files.size(LmdbStore.file(dir.store()));
    CRC32C checksum = new CRC32C();
    for (long offset = 0; offset < bytes; offset += CHUNK_BYTES) {
      checksum.update(read(offset));
      progress.report("reading the converted store", offset, bytes);
    }
    return new Store(incarnation, last, bytes, checksum.getValue());
  }

  private synchronized void begin() throws IOException {
    status = new Pending(etcd.state(), Optional.empty());
    dir.beginStore();
  }

  private void complete(Store store) throws IOException {
    Pending next = new Pending(etcd.state(), Optional.of(store));
    DurableFile.syncDirectory(dir.store());
    DurableFile.replace(dir.prepared(), next.encode().unsafeArray());
    status = next;
  }
}
