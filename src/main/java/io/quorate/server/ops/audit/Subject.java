package io.quorate.server.ops.audit;

import io.quorate.net.grpc.EncodedMessage;
import org.jspecify.annotations.Nullable;

/**
 * What a request is about. It is kept until the call ends, so it holds no value.
 *
 * @param isRead whether it is logged only on request, or if it is refused
 */
record Subject(boolean isRead, Details details) {
  static final Subject READ = new Subject(true, Details.NONE);
  static final Subject CHANGE = new Subject(false, Details.NONE);

  /** Adds the fields that depend on the method. */
  interface Details {
    Details NONE = (line, response) -> {};

    /** Adds them to {@code line}; {@code response} is null if there is none. */
    void addTo(AuditLine line, @Nullable EncodedMessage response);

    static Details of(Operation operation) {
      return (line, response) -> line.add(operation);
    }
  }
}
