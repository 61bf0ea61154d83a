package io.quorate.tools.cli;

/** The exit codes of {@code etcdctl} and {@code etcdutl}. Source: {@code pkg/cobrautl}. */
public final class Exit {
  public static final int SUCCESS = 0;
  public static final int ERROR = 1;
  public static final int BAD_CONNECTION = 2;

  /** The standard input of {@code txn} or {@code watch} is wrong. */
  public static final int INVALID_INPUT = 3;

  /** A flag has a value that is not supported. */
  public static final int BAD_FEATURE = 4;

  public static final int INTERRUPTED = 5;

  /** A backup is saved, but no old one can be deleted. etcd has no such code. */
  public static final int RETENTION_STOPPED = 7;

  public static final int BAD_ARGUMENTS = 128;

  private Exit() {}
}
