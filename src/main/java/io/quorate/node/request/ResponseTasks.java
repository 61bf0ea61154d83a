package io.quorate.node.request;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Responds to the requests of a batch in several tasks, so that it uses several cores. */
final class ResponseTasks {
  private ResponseTasks() {}

  /** If a response throws, its task sends the others first, and then throws the first exception. */
  static <T> void submit(List<T> batch, int perTaskMax, Executor executor, Consumer<T> respond) {
    for (int from = 0; from < batch.size(); from += perTaskMax) {
      List<T> part = batch.subList(from, Math.min(from + perTaskMax, batch.size()));
      executor.execute(() -> respondToAll(part, respond));
    }
  }

  private static <T> void respondToAll(List<T> requests, Consumer<T> respond) {
    RuntimeException first = null;
    for (T request : requests) {
      try {
        respond.accept(request);
      } catch (RuntimeException e) {
        first = first == null ? e : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }
}
