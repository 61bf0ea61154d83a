package io.quorate.storage.journal;

import com.typesafe.config.Config;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.package$;
import scala.jdk.javaapi.CollectionConverters;
import scala.util.Try;

/**
 * The journal plugin of Pekko Persistence. A write blocks its thread until it is durable; the
 * shared threads of a member allow that (see {@code quorate-node.conf}). All atomic writes of one
 * call form one record with one fsync, so they become durable together. {@link LogEventCodec}
 * encodes log events, Pekko Serialization everything else. The metadata of messages is not stored.
 *
 * <p>The replay of a Raft group whose older part was deleted or is applied begins with a {@link
 * LogEvent.LogReset} that summarizes that part and has its last sequence number.
 *
 * <p>If the files cannot be opened or are damaged, every operation fails with the reason.
 */
public final class FileJournal extends AsyncWriteJournal {
  private static final Logger LOG = FieldLogger.of(FileJournal.class);

  private static final String NO_MANIFEST = "";

  private final ActorSystem system;
  private final JournalRegistry journals;
  private final ExecutionContext replayDispatcher;
  private final @Nullable SegmentedLog log;
  private final Exception openFailure;

  /** Opens the journal that {@code config} describes, see {@code quorate-journal.conf}. */
  public FileJournal(Config config) {
    system = context().system();
    journals = JournalRegistry.get(system);
    replayDispatcher = system.dispatchers().lookup(config.getString("replay-dispatcher"));
    SegmentedLog opened = null;
    Exception failure = new IOException("journal is closed");
    try {
      opened = blocking(() -> journals.open(JournalSettings.of(config), disk(config)));
      warnOf(opened.tornRecord());
    } catch (Exception e) {
      failure = e;
    }
    log = opened;
    openFailure = failure;
  }

  /** A crash tears only what was never acknowledged, but a file that was cut looks the same. */
  private static void warnOf(@Nullable TornRecord torn) {
    if (torn != null) {
      LOG.atWarn()
          .addKeyValue("file", torn.file())
          .addKeyValue("offset", torn.offset())
          .addKeyValue("removed-bytes", torn.bytes())
          .log(
              "truncated the log at an incomplete record; unless a crash caused it,"
                  + " writes are lost");
    }
  }

  private static JournalDisk disk(Config config) {
    return config.getBoolean("sync") ? JournalDisk.REAL : JournalDisk.WITHOUT_FSYNC;
  }

  @Override
  public void postStop() throws Exception {
    if (log != null) {
      SegmentedLog open = log;
      blocking(() -> {
        journals.close(open);
        return done();
      });
    }
    super.postStop();
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    return attempt(() -> write(writes));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return attempt(() -> {
      log().deleteTo(persistenceId, toSequenceNr);
      return done();
    });
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    return attempt(() -> log().state().highestSequenceNr(persistenceId));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replayCallback) {
    return Futures.future(
        () -> {
          JournalRegistry.Recovering actor = journals.recovering(persistenceId);
          Replay replay =
              new Replay(persistenceId, replayCallback, actor == null ? null : actor.throttle());
          var scan =
              new JournalScan(log(), persistenceId, fromSequenceNr, toSequenceNr, max, replay);
          return journals
              .progress()
              .call(() -> {
                scan.run(actor == null ? 0 : actor.appliedIndex());
                return done();
              });
        },
        replayDispatcher);
  }

  private SegmentedLog log() throws Exception {
    if (log == null) {
      throw openFailure;
    }
    return log;
  }

  private Iterable<Optional<Exception>> write(Iterable<AtomicWrite> writes) throws Exception {
    List<Optional<Exception>> rejections = new ArrayList<>();
    log().append(buffer -> encode(writes, buffer, rejections));
    return rejections.stream().anyMatch(Optional::isPresent) ? rejections : Collections.emptyList();
  }

  private List<WriteRecord.AppendedWrite> encode(
      Iterable<AtomicWrite> writes, RecordBuffer buffer, List<Optional<Exception>> rejections) {
    List<WriteRecord.AppendedWrite> written = new ArrayList<>();
    for (AtomicWrite write : writes) {
      int start = buffer.bodyBytes();
      try {
        written.add(encode(write, buffer));
        rejections.add(Optional.empty());
      } catch (Exception e) {
        // Scala serializers throw checked exceptions without declaring them.
        buffer.cutTo(start);
        rejections.add(Optional.of(e));
      }
    }
    return written;
  }

  private WriteRecord.AppendedWrite encode(AtomicWrite write, RecordBuffer buffer) {
    List<PersistentRepr> messages = CollectionConverters.asJava(write.payload());
    PersistentRepr first = messages.get(0);
    List<LogEvent> events = new ArrayList<>(messages.size());
    for (PersistentRepr message : messages) {
      if (message.payload() instanceof LogEvent event) {
        events.add(event);
      }
    }
    WriteRecord.begin(
        buffer,
        write.persistenceId(),
        !events.isEmpty(),
        first.sequenceNr(),
        messages.size(),
        // Only the replay filter reads the random ID of the writer, and the Raft log has none.
        events.isEmpty() ? first.writerUuid() : "");
    for (PersistentRepr message : messages) {
      if (message.payload() instanceof LogEvent event) {
        WriteRecord.putEvent(buffer, message.timestamp(), message.manifest(), event);
      } else {
        putSerialized(message, buffer);
      }
    }
    return new WriteRecord.AppendedWrite(write.persistenceId(), write.highestSequenceNr(), events);
  }

  /** Loaded on first use, because it is slow to start and the Raft log does not need it. */
  private Serialization serialization() {
    return SerializationExtension.get(system);
  }

  private void putSerialized(PersistentRepr message, RecordBuffer buffer) {
    Object payload = message.payload();
    Serializer serializer = serialization().findSerializerFor(payload);
    Try<byte[]> bytes = serialization().serialize(payload);
    WriteRecord.putSerialized(
        buffer,
        message.timestamp(),
        message.manifest(),
        serializer.identifier(),
        Serializers.manifestFor(serializer, payload),
        bytes.get());
  }

  private static <T> Future<T> attempt(Callable<T> operation) {
    try {
      return Futures.successful(blocking(operation));
    } catch (Exception e) {
      return Futures.failed(e);
    }
  }

  /** Runs {@code operation} on this thread, and tells its pool that it may block. */
  private static <T> T blocking(Callable<T> operation) throws Exception {
    return package$.MODULE$.blocking(() -> outcome(operation)).call();
  }

  /** A callable that returns or throws what {@code operation} did. */
  private static <T> Callable<T> outcome(Callable<T> operation) {
    try {
      T result = operation.call();
      return () -> result;
    } catch (Exception e) {
      return () -> {
        throw e;
      };
    }
  }

  @SuppressWarnings("NullAway") // The one value of Void is null.
  private static Void done() {
    return null;
  }

  /** Sends scanned messages to the recovering actor. */
  private final class Replay implements JournalScan.Visitor {
    private final String persistenceId;
    private final Consumer<PersistentRepr> replayCallback;
    private final @Nullable ReplayThrottle throttle;

    Replay(
        String persistenceId,
        Consumer<PersistentRepr> replayCallback,
        @Nullable ReplayThrottle throttle) {
      this.persistenceId = persistenceId;
      this.replayCallback = replayCallback;
      this.throttle = throttle;
    }

    @Override
    public void prefix(GroupState state, long sequenceNr) {
      LogEvent.LogReset event = state.toReset();
      acquire(LogEventCodec.sizeOf(event));
      deliver(event, sequenceNr, NO_MANIFEST, "", 0);
    }

    @Override
    public void message(WriteRecord.Message message) {
      Object payload;
      if (message.payloadType() == WriteRecord.PAYLOAD_EVENT) {
        acquire(message.payload().remaining());
        payload = LogEventCodec.decode(message.payload());
      } else {
        payload = deserialize(message.payload());
      }
      deliver(
          payload, message.sequenceNr(), message.manifest(), message.writer(), message.timestamp());
    }

    private void deliver(
        Object payload, long sequenceNr, String manifest, String writer, long timestamp) {
      replayCallback.accept(
          PersistentRepr.apply(
                  payload, sequenceNr, persistenceId, manifest, false, ActorRef.noSender(), writer)
              .withTimestamp(timestamp));
    }

    private Object deserialize(ByteBuffer from) {
      int serializerId = from.getInt();
      String manifest = RecordBuffer.getText(from);
      byte[] bytes = new byte[from.remaining()];
      from.get(bytes);
      return serialization().deserialize(bytes, serializerId, manifest).get();
    }

    private void acquire(int bytes) {
      if (throttle == null) {
        return;
      }
      try {
        throttle.acquire(bytes);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("replay of " + persistenceId + " was interrupted", e);
      }
    }
  }
}
