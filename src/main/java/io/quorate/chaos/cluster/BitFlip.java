package io.quorate.chaos.cluster;

import io.quorate.base.SeededRandom;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A flipped bit in a file. Only blocks that contain data are eligible, since stores keep zeroed
 * pages that nobody reads.
 *
 * @param file the file
 * @param offset the offset of the byte
 * @param before the byte before, 0 to 255
 * @param after the byte after
 */
public record BitFlip(Path file, long offset, int before, int after) {
  private static final int BLOCK_BYTES = 4096;
  private static final long FILES_BYTES_MAX = 4L << 30;
  private static final byte[] ZEROS = new byte[BLOCK_BYTES];
  private static final int BYTE_MASK = 0xff;

  /** The kind of file. */
  public enum FileKind {
    /** Files of the Raft log. */
    LOG,
    /** Files of the key-value store. */
    STORE
  }

  private record Block(Path file, long offset) {}

  /** Returns the files of a member. docs/internals/storage-format.md describes those of Quorate. */
  static List<Path> files(Path dataDir, MemberProgram.Kind kind, FileKind fileKind)
      throws IOException {
    Path member = dataDir.resolve("member");
    if (kind == MemberProgram.Kind.ETCD) {
      return fileKind == FileKind.LOG
          ? list(member.resolve("wal"), ".wal")
          : list(member.resolve("snap"), "db");
    }
    if (fileKind == FileKind.LOG) {
      return list(member.resolve("journal"), ".log");
    }
    Path store = member.resolve("store");
    String current = Files.readString(store.resolve("CURRENT")).strip();
    return list(store.resolve(current), "data.mdb");
  }

  private static List<Path> list(Path folder, String ending) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }

  /**
   * Flips a random bit in one of the files and syncs it. Equal files and seeds give the same bit.
   */
  static BitFlip flip(List<Path> files, SeededRandom random) throws IOException {
    List<Block> used = new ArrayList<>();
    long left = FILES_BYTES_MAX;
    for (Path file : files) {
      left -= Files.size(file);
      if (left < 0) {
        throw new IOException(files + " have more than " + FILES_BYTES_MAX + " bytes");
      }
      addUsed(file, used);
    }
    if (used.isEmpty()) {
      throw new NoSuchFileException(files + " hold nothing but zeros");
    }
    Block block = used.get(random.nextInt(used.size()));
    try (FileChannel channel =
        FileChannel.open(block.file(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      byte[] bytes = read(channel, block.offset());
      List<Integer> places = nonZeroOffsets(bytes);
      int place = places.get(random.nextInt(places.size()));
      int before = bytes[place] & BYTE_MASK;
      int after = before ^ (1 << random.nextInt(Byte.SIZE));
      channel.write(ByteBuffer.wrap(new byte[] {(byte) after}), block.offset() + place);
      channel.force(true);
      return new BitFlip(block.file(), block.offset() + place, before, after);
    }
  }

  /** Flips a bit in each block of {@code file} that contains {@code text}, which is ASCII. */
  static void flipEach(Path file, String text) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      for (long offset = 0; offset < channel.size(); offset += BLOCK_BYTES) {
        int at = new String(read(channel, offset), StandardCharsets.ISO_8859_1).indexOf(text);
        if (at >= 0) {
          channel.write(ByteBuffer.wrap(new byte[] {(byte) (text.charAt(0) ^ 1)}), offset + at);
        }
      }
    }
  }

  private static void addUsed(Path file, List<Block> used) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      long size = channel.size();
      for (long offset = 0; offset < size; offset += BLOCK_BYTES) {
        if (!Arrays.equals(read(channel, offset), ZEROS)) {
          used.add(new Block(file, offset));
        }
      }
    }
  }

  private static byte[] read(FileChannel channel, long offset) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(BLOCK_BYTES);
    long from = offset;
    for (int length = 0; length >= 0 && buffer.hasRemaining(); from += length) {
      length = channel.read(buffer, from);
    }
    return buffer.array();
  }

  private static List<Integer> nonZeroOffsets(byte[] bytes) {
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] != 0) {
        places.add(i);
      }
    }
    return places;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s: byte %d was %02x, is %02x", file, offset, before, after);
  }
}
