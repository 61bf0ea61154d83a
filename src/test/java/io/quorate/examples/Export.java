package io.quorate.examples;

import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.blocking.Cursor;
import java.io.IOException;
import java.io.Writer;

class Export {
  static void orders(Client client, Writer out) throws IOException {
    try (Cursor<KeyValue> orders = client.blocking().stream(Range.prefix("orders/"))) {
      for (KeyValue order : orders) {
        out.write(order.keyText() + "=" + order.valueText() + "\n");
      }
    }
  }
}
