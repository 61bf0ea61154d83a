package io.quorate.client.observability;

import io.quorate.client.CallListener;
import java.util.concurrent.atomic.LongAdder;

class FailureCounter implements CallListener {
  final LongAdder failures = new LongAdder();

  @Override
  public Call onStart(String method) {
    return failure -> {
      if (failure != null) {
        failures.increment();
      }
    };
  }
}
