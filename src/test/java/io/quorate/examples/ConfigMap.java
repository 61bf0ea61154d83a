package io.quorate.examples;

import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

class ConfigMap {
  final Map<String, String> values = new ConcurrentHashMap<>();

  /** Follows the keys until the watcher is closed, or until {@code onFailure} is called. */
  Watcher follow(Client client, String prefix, Consumer<Throwable> onFailure) {
    return client.watch(Watch.prefix(prefix).withList(), this::apply, onFailure);
  }

  private void apply(WatchSignal signal) {
    if (signal instanceof WatchSignal.Listing listing) {
      if (listing.isFirst()) {
        values.clear();
      }
      listing.kvs().forEach(kv -> values.put(kv.keyText(), kv.valueText()));
    }
    for (Change change : signal.changes()) {
      if (change.isDelete()) {
        values.remove(change.kv().keyText());
      } else {
        values.put(change.kv().keyText(), change.kv().valueText());
      }
    }
  }
}
