package io.quorate.tools.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.tools.console.Failure.Code;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Streams the changes of a key or a prefix as server-sent events, at a pace that a page can take.
 */
final class LiveChanges {
  static final int STREAMS_MAX = 8;
  private static final long PAUSE_MILLIS = 250;

  /** How far back a stream may begin. For that, a member reads the changes of all keys. */
  static final long PAST_REVISIONS_MAX = 1_000;

  private final Semaphore streams = new Semaphore(STREAMS_MAX);
  private final Monitor monitor;

  LiveChanges(Monitor monitor) {
    this.monitor = monitor;
  }

  /**
   * Begins now, or as close to the revision {@code after} as it can. Blocks until the page leaves,
   * the watch fails, or the user changes.
   */
  void serve(Cluster cluster, Request request, HttpExchange exchange) throws IOException {
    Interval keys =
        request.has("key")
            ? Interval.of(Bytes.wrap(request.key().toByteArray()))
            : Interval.prefix(Bytes.wrap(request.bytes("prefix").toByteArray()));
    if (!streams.tryAcquire()) {
      throw new Failure(Code.BUSY, STREAMS_MAX + " streams of changes are already open");
    }
    try {
      exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
      exchange.sendResponseHeaders(200, 0);
      try {
        watch(cluster, keys, request, exchange.getResponseBody());
      } catch (RuntimeException e) {
        send(exchange.getResponseBody(), event("error", Failure.of(e).json()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      streams.release();
    }
  }

  private void watch(Cluster cluster, Interval keys, Request request, OutputStream out)
      throws IOException, InterruptedException {
    ByteString first = ByteString.copyFrom(keys.key().unsafeArray());
    long now = cluster.keys().revision(first, 0);
    long wanted = Math.max(request.integer("after", now), Math.max(1, now - PAST_REVISIONS_MAX));
    long revision = wanted < now ? cluster.keys().readable(first, wanted) : now;
    Backlog backlog = new Backlog();
    BlockingQueue<Throwable> failure = new ArrayBlockingQueue<>(1);
    try (Client client = cluster.client(monitor.latest().up().map(Sample.Up::endpoint).toList())) {
      var _ =
          client.watch(
              Watch.of(keys).at(revision + 1),
              signal -> backlog.addAll(signal.changes()),
              failure::add);
      send(out, event("ready", new Json().integer("revision", revision).integer("now", now)));
      while (!cluster.isClosed()) {
        Throwable end = failure.poll(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        Backlog.Batch batch = backlog.take();
        // Only a write shows that the page has left, so a comment is sent if nothing else is.
        send(out, batch.changes().isEmpty() ? ":\n\n" : event("changes", json(batch, request)));
        if (end != null) {
          throw Failure.of(end);
        }
      }
    }
    throw new Failure(Code.UNAVAILABLE, "the user of the console has changed");
  }

  private static Json json(Backlog.Batch batch, Request request) {
    return new Json()
        .integer("time", System.currentTimeMillis())
        .integer("skipped", batch.skipped())
        .objects("changes", batch.changes().stream().map(each -> json(each, request)).toList());
  }

  private static Json json(Change change, Request request) {
    KeyValue kv =
        KeyValue.newBuilder()
            .setKey(ByteString.copyFrom(change.key().unsafeArray()))
            .setValue(ByteString.copyFrom(change.kv().value().unsafeArray()))
            .setCreateRevision(change.kv().createRevision())
            .setModRevision(change.revision())
            .setVersion(change.kv().version())
            .setLease(change.kv().lease())
            .build();
    Json json = Json.of(kv).flag("deleted", change.isDelete()).flag("hidden", false);
    if (change.isDelete()) {
      return json;
    }
    DisplayValue value = new DisplayValue(kv.getKey(), kv.getValue());
    return value.isHidden(request)
        ? json.flag("hidden", true)
        : json.text("preview", value.preview());
  }

  private static String event(String name, Json data) {
    return "event: " + name + "\ndata: " + data + "\n\n";
  }

  private static void send(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(UTF_8));
    out.flush();
  }
}
