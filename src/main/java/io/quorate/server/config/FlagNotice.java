package io.quorate.server.config;

import io.quorate.platform.log.FieldLogger;
import org.slf4j.Logger;

/**
 * A remark on a flag, a variable or the configuration file. It is kept as data, since these are
 * read before the log is configured.
 *
 * @param subject the flag, variable or file
 * @param detail the value, the successor or the reason, depending on the kind; may be empty
 */
public record FlagNotice(Kind kind, String subject, String detail) {
  private static final Logger LOG = FieldLogger.of(FlagNotice.class);

  /** What happened to the subject. */
  public enum Kind {
    USED_FILE,
    USED_VARIABLE,
    UNKNOWN_VARIABLE,
    /** A former flag has set its successor. */
    RENAMED,
    /** A former flag has no effect. */
    IGNORED
  }

  static FlagNotice ignored(String subject, String reason) {
    return new FlagNotice(Kind.IGNORED, subject, reason);
  }

  boolean isWarning() {
    return kind != Kind.USED_FILE && kind != Kind.USED_VARIABLE;
  }

  /** One line for a report. It omits the values of variables, which may be passwords. */
  public String text() {
    return subject
        + switch (kind) {
          case USED_FILE, USED_VARIABLE -> " is used";
          case UNKNOWN_VARIABLE -> " is ignored: unrecognized environment variable";
          case RENAMED -> " is read as " + detail;
          case IGNORED -> " is ignored: " + detail;
        };
  }

  /** Writes the remark to the log. */
  public void log() {
    switch (kind) {
      case USED_FILE ->
          LOG.atInfo()
              .addKeyValue("path", subject)
              .log("loaded server configuration; flags and variables are ignored");
      case USED_VARIABLE ->
          LOG.atInfo()
              .addKeyValue("variable-name", subject)
              .addKeyValue("variable-value", detail)
              .log("recognized and used environment variable");
      case UNKNOWN_VARIABLE ->
          LOG.atWarn()
              .addKeyValue("environment-variable", subject + "=" + detail)
              .log("unrecognized environment variable");
      case RENAMED ->
          LOG.atWarn()
              .addKeyValue("flag", subject)
              .addKeyValue("successor", detail)
              .log("using a flag of an earlier etcd as its successor");
      case IGNORED ->
          LOG.atWarn()
              .addKeyValue("flag", subject)
              .addKeyValue("reason", detail)
              .log("ignoring a flag of an earlier etcd");
    }
  }
}
