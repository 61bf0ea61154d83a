package io.quorate.tools.ctl.output;

import io.quorate.base.Bytes;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.ResponseOp;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.tools.values.Values;
import java.util.List;

/**
 * Prints keys and values for people: one line for the key, one for the value.
 *
 * @param isHex whether they are hexadecimal
 * @param isValueOnly whether keys are left out
 * @param isDecoded whether values are decoded, and nothing is printed that a terminal would obey
 */
public record KeyValueText(boolean isHex, boolean isValueOnly, boolean isDecoded) {
  /** Prints one key. */
  public void print(KeyValue kv, Output to) {
    if (isDecoded) {
      if (!isValueOnly) {
        to.line(Values.line(Bytes.wrap(kv.getKey().toByteArray())));
      }
      to.line(Values.decode(Bytes.wrap(kv.getValue().toByteArray())).text());
    } else if (isHex) {
      if (!isValueOnly) {
        to.hexLine(kv.getKey());
      }
      to.hexLine(kv.getValue());
    } else {
      if (!isValueOnly) {
        to.line(kv.getKey());
      }
      to.line(kv.getValue());
    }
  }

  private void print(List<KeyValue> kvs, Output to) {
    for (KeyValue kv : kvs) {
      print(kv, to);
    }
  }

  /** Prints what a range found. */
  public void print(RangeResponse response, Output to) {
    print(response.getKvsList(), to);
  }

  /** Prints the result of a put. */
  public void print(PutResponse response, Output to) {
    to.line("OK");
    if (response.hasPrevKv()) {
      print(response.getPrevKv(), to);
    }
  }

  /** Prints the result of a deletion. */
  public void print(DeleteRangeResponse response, Output to) {
    to.line(Long.toString(response.getDeleted()));
    print(response.getPrevKvsList(), to);
  }

  /** Prints the results of a transaction. */
  public void print(TxnResponse response, Output to) {
    to.line(response.getSucceeded() ? "SUCCESS" : "FAILURE");
    for (ResponseOp op : response.getResponsesList()) {
      to.line("");
      switch (op.getResponseCase()) {
        case RESPONSE_RANGE -> print(op.getResponseRange(), to);
        case RESPONSE_PUT -> print(op.getResponsePut(), to);
        case RESPONSE_DELETE_RANGE -> print(op.getResponseDeleteRange(), to);
        case RESPONSE_TXN -> print(op.getResponseTxn(), to);
        case RESPONSE_NOT_SET -> to.line("unexpected response");
      }
    }
  }

  /** Prints an event of a watch. */
  public void print(Event event, Output to) {
    to.line(event.getType().name());
    if (event.hasPrevKv()) {
      print(event.getPrevKv(), to);
    }
    print(event.getKv(), to);
  }
}
