package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.cli.ProgressBar;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A target whose writes and reads are shown on the present progress bar.
 *
 * @param between what is shown between them
 */
record ShownTarget(BackupTarget target, Supplier<ProgressBar> bar, String between)
    implements BackupTarget {
  @Override
  public void write(String name, Content content) throws IOException {
    bar.get().begin("storing " + name);
    long total = content.bytes();
    target.write(
        name,
        Content.sized(
            total,
            out ->
                content.writeTo(
                    new FilterOutputStream(out) {
                      private long done;

                      @Override
                      public void write(byte[] from, int offset, int length) throws IOException {
                        out.write(from, offset, length);
                        done += length;
                        bar.get().show(done, total);
                      }
                    })));
    bar.get().begin(between);
  }

  @Override
  public InputStream read(String name) throws IOException {
    bar.get().begin("reading " + name);
    return new FilterInputStream(target.read(name)) {
      private long done;

      @Override
      public int read(byte[] to, int offset, int length) throws IOException {
        int count = in.read(to, offset, length);
        done += Math.max(0, count);
        bar.get().show(done, 0);
        return count;
      }

      @Override
      public void close() throws IOException {
        bar.get().begin(between);
        in.close();
      }
    };
  }

  @Override
  public List<String> names() throws IOException {
    return target.names();
  }

  @Override
  public List<String> names(String prefix, String after) throws IOException {
    return target.names(prefix, after);
  }

  @Override
  public Map<String, Long> sizes(String prefix) throws IOException {
    return target.sizes(prefix);
  }

  @Override
  public void delete(String name) throws IOException {
    bar.get().begin("deleting " + name);
    target.delete(name);
  }

  @Override
  public void deleteUnfinished(Instant since, Consumer<String> deleted) throws IOException {
    target.deleteUnfinished(since, deleted);
  }

  @Override
  public void close() {
    target.close();
  }
}
