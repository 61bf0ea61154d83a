package io.quorate.node.request;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.platform.threads.Failures;

/** Converts failures to errors of the etcd API. Stateless. */
public final class EtcdExceptions {
  private EtcdExceptions() {}

  /**
   * The {@link EtcdException} that {@code failure} is or wraps; any other failure becomes one with
   * code Unknown.
   */
  public static EtcdException of(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof EtcdException refusal
        ? refusal
        : new EtcdException(EtcdError.Code.UNKNOWN, String.valueOf(cause.getMessage()));
  }
}
