package io.quorate.node.integrity;

/**
 * The reason why a member stops whose derived tables are damaged. It should be started again at
 * once, and rebuilds them from its revisions.
 */
public final class RebuildException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** An exception with a reason in one line. */
  public RebuildException(String reason) {
    super(reason);
  }
}
