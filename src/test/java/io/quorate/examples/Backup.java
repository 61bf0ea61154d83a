package io.quorate.examples;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.blocking.Cursor;
import java.io.IOException;
import java.io.OutputStream;

class Backup {
  /** Writes a copy of one member's store. */
  static void save(Client client, OutputStream out) throws IOException {
    try (Cursor<Bytes> parts = Cursor.of(client.maintenance().snapshot())) {
      for (Bytes part : parts) {
        out.write(part.toArray());
      }
    }
  }
}
