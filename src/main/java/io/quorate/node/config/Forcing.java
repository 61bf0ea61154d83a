package io.quorate.node.config;

/** Whether a starting member continues its cluster alone, and why. */
public enum Forcing {
  /** An ordinary start. */
  NONE,
  /** {@code serve --force-new-cluster}, which keeps the revisions, as in etcd. */
  FLAG,
  /** {@code utl force-new-cluster}, which skips revisions. */
  COMMAND,
  /** {@code utl repair} has cut the log of a sole member, which skips revisions. */
  REPAIR
}
