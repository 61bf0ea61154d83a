package io.quorate.client;

import io.quorate.base.EtcdError;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Why a call or a stream of the client failed. The subclass tells the caller how to proceed; the
 * message is for humans.
 *
 * <p>The stage of a call fails with one of these directly. Dependent stages and {@code join()} wrap
 * it in a {@link CompletionException}, as for any future; see {@link #unwrap}.
 */
public abstract class ClientException extends RuntimeException implements Cloneable {
  private static final long serialVersionUID = 1;

  /** Causes can form a cycle. */
  private static final int WRAPPERS_MAX = 100;

  ClientException(String message) {
    super(message);
  }

  ClientException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns the cause of {@code failure} if it is a {@link CompletionException} or an {@link
   * ExecutionException}, in which futures wrap their failures; otherwise {@code failure} itself.
   */
  public static Throwable unwrap(Throwable failure) {
    Throwable inner = failure;
    for (int depth = 0; depth < WRAPPERS_MAX; depth++) {
      Throwable cause = inner.getCause();
      if (cause == null
          || !(inner instanceof CompletionException || inner instanceof ExecutionException)) {
        break;
      }
      inner = cause;
    }
    return inner;
  }

  /**
   * A copy with the stack of the current thread, for a thread that has waited for the call. The
   * original stays as it is, since several calls may fail with the same exception.
   */
  public final ClientException withCurrentStack() {
    try {
      return (ClientException) ((ClientException) clone()).fillInStackTrace();
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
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
  public static sealed class Compacted extends Refused {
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
   * The store was restored or wiped, so the revisions of a watch or a streamed range belong to
   * another history. As after a compaction, read the keys again; but expect lower revisions. {@link
   * #revision()} is 1, where the history of any store begins.
   */
  public static final class StoreReplaced extends Compacted {
    private static final long serialVersionUID = 1;

    /** Creates an exception; {@code why} says how the client noticed. */
    public StoreReplaced(String why) {
      super(EtcdError.COMPACTED.code(), "the store was replaced: " + why, 1);
    }

    /** Always {@link EtcdError#COMPACTED}. */
    @Override
    public Optional<EtcdError> error() {
      return Optional.of(EtcdError.COMPACTED);
    }
  }

  /**
   * A write was sent, and its outcome is unknown: it may have taken effect, may still do so, or
   * never will. The client does not retry it. A read cannot rule out a later effect; repeat the
   * write under a comparison that only one copy can pass.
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

  /**
   * The thread of a blocking call was interrupted, and still is. A write may have taken effect, or
   * may still do so.
   */
  public static final class Interrupted extends ClientException {
    private static final long serialVersionUID = 1;

    /** Creates an exception with a fixed message. */
    public Interrupted() {
      super("the waiting thread was interrupted; a write may have been applied");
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
