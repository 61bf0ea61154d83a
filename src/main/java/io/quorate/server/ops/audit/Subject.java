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
    Details NONE = keeping(0, (line, response) -> {});

    /** Adds them to {@code line}; {@code response} is null if there is none. */
    void addTo(AuditLine line, @Nullable EncodedMessage response);

    /** How much it has copied from a request of {@code requestBytes}, at most. */
    default int keptBytes(int requestBytes) {
      return requestBytes;
    }

    static Details of(Operation operation) {
      int bytes = operation.key().size() + operation.rangeEnd().size();
      return keeping(bytes, (line, response) -> line.add(operation));
    }

    /** The given {@code fields}, which have copied only {@code bytes} from their request. */
    static Details keeping(int bytes, Details fields) {
      return new Details() {
        @Override
        public void addTo(AuditLine line, @Nullable EncodedMessage response) {
          fields.addTo(line, response);
        }

        @Override
        public int keptBytes(int requestBytes) {
          return bytes;
        }
      };
    }
  }
}
