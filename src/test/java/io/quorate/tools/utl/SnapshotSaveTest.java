package io.quorate.tools.utl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.ClientException;
import io.quorate.testkit.Folders;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.SnapshotSave;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow.Publisher;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Flow.Subscription;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotSaveTest {
  @TempDir Path dir;

  /** Publishes a number of chunks on request, and then ends. */
  private static final class ChunkPublisher implements Publisher<Bytes>, Subscription {
    private final int parts;
    private final @Nullable Throwable end;
    private final boolean ends;
    private @Nullable Subscriber<? super Bytes> subscriber;
    private int sent;
    private long asked;
    private boolean sending;
    long askedMost;
    boolean cancelled;

    ChunkPublisher(int parts, @Nullable Throwable end, boolean ends) {
      this.parts = parts;
      this.end = end;
      this.ends = ends;
    }

    @Override
    public void subscribe(Subscriber<? super Bytes> given) {
      subscriber = given;
      given.onSubscribe(this);
    }

    @Override
    public void request(long n) {
      asked += n;
      askedMost = Math.max(askedMost, asked - sent);
      if (sending) {
        return;
      }
      sending = true;
      while (sent < Math.min(asked, parts) && !cancelled) {
        sent++;
        subscriber.onNext(Bytes.utf8("part " + sent + "\n"));
      }
      sending = false;
      if (sent == parts && ends && !cancelled) {
        if (end == null) {
          subscriber.onComplete();
        } else {
          subscriber.onError(end);
        }
      }
    }

    @Override
    public void cancel() {
      cancelled = true;
    }
  }

  @Test
  void writesACompleteFileReadableByItsOwnerOnly() throws Exception {
    Path file = dir.resolve("s.db");
    List<Long> progress = new ArrayList<>();
    ChunkPublisher parts = new ChunkPublisher(1000, null, true);
    SnapshotSave.save(parts, file, WaitLimit.MAX, progress::add);
    assertThat(Files.readAllLines(file)).hasSize(1000).first().isEqualTo("part 1");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(Folders.names(dir)).containsExactly("s.db");
    assertThat(progress).hasSize(1000).last().isEqualTo(Files.size(file));
    // 64 chunks of 32 KiB: at most 2 MiB are in flight.
    assertThat(parts.askedMost).isEqualTo(64);
  }

  @Test
  void failureKeepsTheEarlierFile() throws Exception {
    Path file = Files.writeString(dir.resolve("s.db"), "before");
    ChunkPublisher broken =
        new ChunkPublisher(3, new ClientException.Unavailable("the snapshot broke off"), true);
    assertThatThrownBy(() -> SnapshotSave.save(broken, file, WaitLimit.MAX, bytes -> {}))
        .hasMessage("could not write snapshot: the snapshot broke off")
        .extracting(e -> ((CommandException) e).exit())
        .isEqualTo(5);
    assertThat(file).hasContent("before");
    assertThat(Folders.names(dir)).containsExactly("s.db");
  }

  @Test
  void timesOut() throws Exception {
    Path file = dir.resolve("s.db");
    ChunkPublisher endless = new ChunkPublisher(3, null, false);
    assertThatThrownBy(() -> SnapshotSave.save(endless, file, Duration.ofMillis(1), bytes -> {}))
        .hasMessage("context deadline exceeded");
    assertThat(Folders.names(dir)).isEmpty();
  }

  @Test
  void replacesThePartialFileOfAKilledSave() throws Exception {
    Files.writeString(dir.resolve("s.db.part"), "of a save that was killed, and rather long\n");
    SnapshotSave.save(
        new ChunkPublisher(1, null, true), dir.resolve("s.db"), WaitLimit.MAX, bytes -> {});
    assertThat(dir.resolve("s.db")).hasContent("part 1\n");
    assertThat(Folders.names(dir)).containsExactly("s.db");
  }

  @Test
  void refusesAMissingDirectoryInTheWordsOfEtcdctl() {
    Path file = dir.resolve("none/s.db");
    assertThatThrownBy(() ->
            SnapshotSave.save(new ChunkPublisher(1, null, true), file, WaitLimit.MAX, b -> {}))
        .hasMessage("could not open %s.part (open %s.part: no such file or directory)", file, file);
  }
}
