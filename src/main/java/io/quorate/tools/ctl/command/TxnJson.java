package io.quorate.tools.ctl.command;

import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.tools.ctl.text.GoJson;

/** The JSON of a transaction, in which each response stands in an object {@code Response}. */
final class TxnJson {
  private TxnJson() {}

  static void write(TxnResponse response, GoJson json) {
    json.begin('{');
    if (response.hasHeader()) {
      json.name("header").message(response.getHeader());
    }
    if (response.getSucceeded()) {
      json.name("succeeded").raw("true");
    }
    if (response.getResponsesCount() > 0) {
      json.name("responses").begin('[');
      for (ResponseOp op : response.getResponsesList()) {
        json.begin('{').name("Response").begin('{');
        if (op.hasResponseTxn()) {
          json.name("response_txn");
          write(op.getResponseTxn(), json);
        } else {
          json.fields(op);
        }
        json.end('}').end('}');
      }
      json.end(']');
    }
    json.end('}');
  }
}
