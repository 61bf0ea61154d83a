package io.quorate.server.ops.audit;

import io.quorate.net.grpc.EncodedMessage;
import org.jspecify.annotations.Nullable;

/**
 * What a request is about. It is kept until the call ends, so it holds no value.
 *
 * @param isRead whether it is logged only on request, or if it is refused
 */
record Subject(boolean isRead, Details details) {
  static final Subject READ = new Subject(true, (line, response) -> {});
  static final Subject CHANGE = new Subject(false, (line, response) -> {});

  /** Adds the fields that depend on the method. */
  interface Details {
    /** Adds them to {@code line}; {@code response} is null if there is none. */
    void addTo(AuditLine line, @Nullable EncodedMessage response);
  }

  static Subject of(Operation operation) {
    return new Subject(!operation.isWrite(), (line, response) -> line.add(operation));
  }
}
