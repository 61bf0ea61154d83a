package io.quorate.tools.console;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.own.Child;
import io.quorate.proto.own.ChildrenRequest;
import io.quorate.proto.own.ChildrenResponse;
import io.quorate.proto.own.HistoryRequest;
import io.quorate.proto.own.HistoryResponse;
import io.quorate.proto.own.KeyChange;
import io.quorate.proto.own.SearchRequest;
import io.quorate.proto.own.SearchResponse;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.inspect.PastReads;

/** The tree of keys, the search, and the value and history of a key. */
final class KeyViews {
  private static final int KEYS = 200;
  private static final int CHANGES = 50;
  private static final int ROWS_MAX = 1_000;

  private KeyViews() {}

  static Json tree(KeyReader keys, Request request) {
    ByteString prefix = request.bytes("prefix");
    ChildrenRequest.Builder asked =
        ChildrenRequest.newBuilder()
            .setPrefix(prefix)
            .setSeparator(request.bytes("separator"))
            .setWithDeleted(request.isSet("deleted"))
            .setFrom(request.bytes("from"))
            .setLimit(request.limit(KEYS, ROWS_MAX));
    ChildrenResponse page = keys.children(asked.build());
    return page(page.getHeader().getRevision(), page.getNext())
        .objects(
            "children", page.getChildrenList().stream().map(each -> child(prefix, each)).toList());
  }

  private static Json child(ByteString parent, Child child) {
    ByteString path = child.hasKey() ? child.getKey().getKey() : child.getPrefix();
    Json json = child.hasKey() ? Json.of(child.getKey()) : new Json().bytes("prefix", path);
    return json.text("name", Json.shown(path.substring(parent.size())));
  }

  static Json search(KeyReader keys, Request request) {
    SearchRequest.Builder asked =
        SearchRequest.newBuilder()
            .setPrefix(request.bytes("prefix"))
            .setPart(request.bytes("part"))
            .setIgnoreCase(!request.isSet("matchCase"))
            .setWithDeleted(request.isSet("deleted"))
            .setFrom(request.bytes("from"))
            .setLimit(request.limit(KEYS, ROWS_MAX));
    SearchResponse page = keys.search(asked.build());
    return page(page.getHeader().getRevision(), page.getNext())
        .objects("keys", page.getKeysList().stream().map(Json::of).toList())
        .integer("scanned", page.getScanned());
  }

  /** The number of keys under a prefix, and one page of them. */
  static Json prefix(KeyReader keys, Request request) {
    Interval all = Interval.prefix(Bytes.wrap(request.bytes("prefix").toByteArray()));
    RangeResponse counted =
        keys.call(
            KeyReader.range(ByteString.copyFrom(all.key().unsafeArray()), 0)
                .setRangeEnd(ByteString.copyFrom(all.end().unsafeArray()))
                .setCountOnly(true)
                .build());
    return search(keys, request).integer("count", counted.getCount());
  }

  /** When a key was last changed, without its value; at revision 0 if it does not exist. */
  static Json changed(KeyReader keys, Request request) {
    RangeResponse now = keys.call(KeyReader.range(request.key(), 0).setKeysOnly(true).build());
    return new Json()
        .integer("revision", now.getHeader().getRevision())
        .integer("modRevision", KeyReader.found(now).map(KeyValue::getModRevision).orElse(0L));
  }

  private static Json page(long revision, ByteString next) {
    Json json = new Json().integer("revision", revision);
    return next.isEmpty() ? json : json.text("next", Json.base64(next));
  }

  static Json value(KeyReader keys, Request request) {
    RangeResponse response = keys.read(request.key(), request.integer("revision", 0));
    KeyValue kv = existing(response);
    return Json.of(kv)
        .integer("revision", response.getHeader().getRevision())
        .object("value", new DisplayValue(kv.getKey(), kv.getValue()).json(request));
  }

  /** The exact text of a value, for an editor. */
  static Json edit(KeyReader keys, Request request) {
    KeyValue kv = existing(keys.read(request.key(), 0));
    if (editable(kv).isHidden(request)) {
      throw new Failure(Code.HIDDEN, "the value is a secret");
    }
    return Json.of(kv).text("text", kv.getValue().toStringUtf8());
  }

  static KeyValue existing(RangeResponse response) {
    return KeyReader.found(response)
        .orElseThrow(() -> new Failure(Code.NOT_FOUND, "the key does not exist at that revision"));
  }

  static DisplayValue editable(KeyValue kv) {
    DisplayValue shown = new DisplayValue(kv.getKey(), kv.getValue());
    if (!shown.isEditable()) {
      throw new Failure(
          Code.NOT_EDITABLE, "the value is not plain text, so editing would alter it");
    }
    return shown;
  }

  static Json history(Cluster cluster, Request request) {
    HistoryRequest.Builder asked =
        HistoryRequest.newBuilder()
            .setKey(request.key())
            .setRevision(request.integer("revision", 0))
            .setLimit(request.limit(CHANGES, ROWS_MAX))
            .setKeysOnly(true);
    HistoryResponse page = cluster.keys().inspector(true).history(asked.build());
    Json json =
        new Json()
            .integer("revision", page.getHeader().getRevision())
            .objects("changes", page.getChangesList().stream().map(KeyViews::change).toList());
    if (page.getCompactRevision() > 0) {
      json.integer("compactRevision", page.getCompactRevision());
    }
    if (page.getUnsearched() > 0) {
      json.integer("unsearched", page.getUnsearched());
    }
    if (page.hasReach()) {
      json.integer("firstRevision", page.getReach().getFirstRevision())
          .labels("warnings", PastReads.omissions(page.getReach()));
    }
    return page.getNext() == 0 ? json : json.integer("next", page.getNext());
  }

  private static Json change(KeyChange change) {
    return Json.of(change.getKv(), change.getValueBytes())
        .flag("deleted", change.getDeleted())
        .flag("lost", change.getLost())
        .time(change.getUnixSeconds());
  }
}
