package io.quorate.base;

/** An error for the client. It has no stack trace, since it is no fault of the program. */
public final class EtcdException extends RuntimeException {
  private final EtcdError.Code code;

  /** An error with {@code code} and {@code text}; prefer a constant of {@link EtcdError}. */
  public EtcdException(EtcdError.Code code, String text) {
    super(text, null, false, false);
    this.code = code;
  }

  /** The gRPC status code. */
  public EtcdError.Code code() {
    return code;
  }

  /** The text for the client. */
  public String text() {
    return String.valueOf(getMessage());
  }

  /**
   * The refusal of a response that needs more memory than any may have, so that no retry can help.
   *
   * @param remedy what the client can change
   */
  public static EtcdException responseTooLarge(long bytesMax, String remedy) {
    return new EtcdException(
        EtcdError.Code.RESOURCE_EXHAUSTED,
        ("etcdserver: response needs more than the %d MiB of memory available to"
                + " it: %s, or raise QUORATE_HEAP")
            .formatted(bytesMax >> 20, remedy));
  }
}
