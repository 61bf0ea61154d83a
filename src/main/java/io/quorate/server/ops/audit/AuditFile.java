package io.quorate.server.ops.audit;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.quorate.base.Heap;
import io.quorate.platform.files.FileErrors;
import io.quorate.platform.files.Permissions;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.ops.log.RotatedFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The file of the audit log, behind a bounded queue. Where lines are missing, because the queue was
 * full or a write has failed, a line says how many. The file is opened for each write, so it
 * reappears if somebody moves or deletes it. Thread-safe.
 */
final class AuditFile {
  static final int QUEUE_BYTES_MAX = (int) Heap.scaled(8 << 20);

  /** The size of one write. It exceeds that of the longest line. */
  private static final int CHUNK_BYTES_MAX = 256 << 10;

  private static final Logger LOG = FieldLogger.of(AuditFile.class);

  /**
   * A line that waits.
   *
   * @param heapBytes what it holds until it is written
   */
  record Line(int heapBytes, Supplier<byte[]> text) {
    static Line of(byte[] text) {
      return new Line(text.length, () -> text);
    }
  }

  private final Path path;
  private final long bytesMax;
  private final RotatedFiles old;
  private final LongAdder written = new LongAdder();
  private final LongAdder dropped = new LongAdder();

  // Guarded by this: the queue, and the number of lines that were dropped since it began.
  private List<Line> queue = new ArrayList<>();
  private int queueBytes;
  private long missingInQueue;

  // Guarded by writing, which no call waits for.
  private final Object writing = new Object();
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES_MAX);
  private long unmarked;
  private boolean failing;

  /**
   * @param bytesMax the size that the file does not exceed; at least that of one write
   */
  AuditFile(Path path, long bytesMax, RotatedFiles old) {
    this.path = path;
    this.bytesMax = bytesMax;
    this.old = old;
  }

  /** Creates the file, or restricts the existing one and ends a line that a crash has torn. */
  void prepare() throws IOException {
    try (FileChannel out = open();
        FileChannel in = FileChannel.open(path)) {
      Permissions.restrict(path);
      ByteBuffer last = ByteBuffer.allocate(1);
      if (in.read(last, Math.max(0, in.size() - 1)) == 1 && last.get(0) != '\n') {
        out.write(ByteBuffer.wrap(new byte[] {'\n'}));
      }
    }
  }

  private FileChannel open() throws IOException {
    // A rotation would rename a device or a link, such as /dev/stdout, and a pipe would block.
    if (Files.exists(path, NOFOLLOW_LINKS) && !Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      throw new IOException("not a regular file");
    }
    Set<OpenOption> options = Set.of(CREATE, APPEND, NOFOLLOW_LINKS);
    return FileChannel.open(path, options, Permissions.privateFile(path));
  }

  /**
   * Queues or drops all lines of a call, and never blocks. The last call may exceed the size of the
   * queue, so that no call is too large for the log.
   */
  synchronized void add(List<Line> lines) {
    if (queueBytes >= QUEUE_BYTES_MAX) {
      lines.forEach(line -> drop());
    } else {
      queue.addAll(lines);
      queueBytes += lines.stream().mapToInt(Line::heapBytes).sum();
    }
  }

  /** As {@link #add}, but only into half of the queue, since anybody can cause refusals. */
  synchronized void addRefusal(byte[] line) {
    if (queueBytes + line.length > QUEUE_BYTES_MAX / 2) {
      drop();
    } else {
      add(List.of(Line.of(line)));
    }
  }

  /** The size of the lines that wait. */
  synchronized long queueBytes() {
    return queueBytes;
  }

  /** Counts a line as missing. */
  synchronized void drop() {
    missingInQueue++;
    dropped.increment();
  }

  /** Writes the queue, or drops what it cannot write. Blocks. */
  void flush(boolean sync) {
    synchronized (writing) {
      List<Line> lines;
      long missing;
      synchronized (this) {
        lines = queue;
        missing = missingInQueue;
        queue = new ArrayList<>();
        queueBytes = 0;
        missingInQueue = 0;
      }
      int done = 0;
      try {
        while (done < lines.size()) {
          done += write(lines.subList(done, lines.size()), false);
        }
        unmarked += missing;
        missing = 0;
        if (unmarked > 0 || sync) {
          write(List.of(), sync);
        }
      } catch (IOException | RuntimeException e) {
        dropped.add(lines.size() - done);
        unmarked += lines.size() - done + missing;
        if (!failing) {
          failing = true;
          LOG.atError()
              .addKeyValue("path", path)
              .addKeyValue("error", e instanceof IOException io ? FileErrors.reason(io) : e)
              .log("cannot write the audit log; dropping its lines");
        }
      }
    }
  }

  /** Writes the mark if one is due, and as many of {@code lines} as it returns. */
  private int write(List<Line> lines, boolean sync) throws IOException {
    chunk.clear();
    if (unmarked > 0) {
      chunk.put(new AuditLine(Instant.now()).number("dropped", unmarked).finish());
    }
    int taken = 0;
    for (; taken < lines.size(); taken++) {
      byte[] text = lines.get(taken).text().get();
      if (text.length > chunk.remaining()) {
        break;
      }
      chunk.put(text);
    }
    chunk.flip();
    if (Files.isRegularFile(path) && Files.size(path) + chunk.remaining() > bytesMax) {
      old.rotate();
    }
    try (FileChannel out = open()) {
      append(out, chunk);
      if (sync) {
        out.force(false);
      }
    }
    if (unmarked > 0) {
      LOG.atWarn().addKeyValue("count", unmarked).log("lines of the audit log were dropped");
    }
    written.add(taken);
    unmarked = 0;
    failing = false;
    return taken;
  }

  /** Appends all of {@code lines} or nothing, so that a full disk leaves no half of a line. */
  private static void append(FileChannel out, ByteBuffer lines) throws IOException {
    long size = out.size();
    try {
      while (lines.hasRemaining()) {
        out.write(lines);
      }
    } catch (IOException e) {
      out.truncate(size);
      throw e;
    }
  }

  /** Counts the lines that were written, without the marks. */
  LongAdder written() {
    return written;
  }

  /** Counts the lines that were dropped. */
  LongAdder dropped() {
    return dropped;
  }
}
