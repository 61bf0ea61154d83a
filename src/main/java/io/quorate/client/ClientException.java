package io.quorate.client;

import io.quorate.base.EtcdError;
import java.util.Optional;

/**
 * Why a call or a stream of the client failed. The subclass tells the caller how to proceed; the
 * message is for humans.
 *
 * <p>A stage fails with one of these directly, never wrapped. {@code join()} wraps it in a {@link
 * java.util.concurrent.CompletionException}, as for any future.
 */
public abstract class ClientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  ClientException(String message) {
    super(message);
  }

  ClientException(String message, Throwable cause) {
    super(message, cause);
  }

  /** A member refused the request. It had no effect, and a retry would be refused, too. */
  public static class Refused extends ClientException {
    private static final long serialVersionUID = 1;

    private final String text;
    private final EtcdError.Code code;

    /**
     * Creates a refusal.
     *
     * @param code the gRPC status code
     * @param message the exact error text from the member
     */
    public Refused(EtcdError.Code code, String message) {
      super(message);
      this.text = message;
      this.code = code;
    }

    /** The gRPC status code. */
    public EtcdError.Code code() {
      return code;
    }

    /** The etcd error, if this version of the client knows it. */
    public Optional<EtcdError> error() {
      return EtcdError.ofText(text);
    }
  }

  /** The revision to read or to watch from is compacted. */
  public static final class Compacted extends Refused {
    private static final long serialVersionUID = 1;

    private final long revision;

    /** Creates a refusal; {@code revision} is 0 if the member did not report one. */
    public Compacted(EtcdError.Code code, String message, long revision) {
      super(code, message);
      this.revision = revision;
    }

    /** The oldest revision that can be read; 0 if the member did not report it. */
    public long revision() {
      return revision;
    }
  }

  /**
   * A write was sent, and its outcome is unknown: it may have taken effect, may still do so, or
   * never will. The client does not retry it; read the key before you do.
   */
  public static final class Ambiguous extends ClientException {
    private static final long serialVersionUID = 1;

    /** Creates an exception; {@code message} names the last failure. */
    public Ambiguous(String message) {
      super(message);
    }
  }

  /**
   * No member gave a complete response in time. The request had no effect: it was a read, or a
   * write that was never sent.
   */
  public static final class Unavailable extends ClientException {
    private static final long serialVersionUID = 1;

    /** Creates an exception; {@code message} names the attempts and the last failure. */
    public Unavailable(String message) {
      super(message);
    }
  }

  /** The client was closed before the call completed. A write may have taken effect. */
  public static final class Closed extends ClientException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a fixed message. */
    public Closed() {
      super("the client is closed");
    }
  }
}
