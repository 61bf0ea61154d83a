package io.quorate.tools.console;

import io.quorate.base.EtcdError;
import io.quorate.client.ClientException;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.revert.Advice;
import java.util.Locale;

/** Why a request of the page has no result. */
final class Failure extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * The reasons. Those that occur in normal use have the status 200, since a browser logs any other
   * as an error of the page.
   */
  enum Code {
    LOGIN(200),
    DENIED(200),
    UNAVAILABLE(200),
    NO_LEADER(200),
    /** A write may or may not have taken effect. */
    UNKNOWN(200),
    UNSUPPORTED(200),
    COMPACTED(200),
    BAD_POINT(200),
    NOT_FOUND(200),
    HIDDEN(200),
    NOT_EDITABLE(200),
    CONFLICT(200),
    LEASE_ENDED(200),
    FAILED(200),
    BAD_REQUEST(400),
    TOKEN(401),
    HOST(403),
    ORIGIN(403),
    READ_ONLY(403),
    NO_ROUTE(404),
    METHOD(405),
    TOO_LARGE(413),
    MEDIA_TYPE(415),
    INTERNAL(500),
    BUSY(503);

    final int status;

    Code(int status) {
      this.status = status;
    }

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final Code code;

  Failure(Code code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  /** The meaning of any exception for the page. */
  static Failure of(Throwable thrown) {
    Throwable cause = ClientException.unwrap(thrown);
    if (cause instanceof Failure failure) {
      return failure;
    }
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof BadPointException) {
      return new Failure(Code.BAD_POINT, Advice.forConsole(message));
    }
    if (cause instanceof ClientException.Refused refused) {
      return new Failure(codeOf(refused), message);
    }
    if (cause instanceof ClientException) {
      boolean isUnknown = cause instanceof ClientException.Ambiguous;
      return new Failure(isUnknown ? Code.UNKNOWN : Code.UNAVAILABLE, message);
    }
    return new Failure(Code.INTERNAL, cause.toString());
  }

  private static Code codeOf(ClientException.Refused refused) {
    if (refused.code() == EtcdError.Code.UNIMPLEMENTED) {
      return Code.UNSUPPORTED;
    }
    if (refused.error().isEmpty()) {
      return Code.FAILED;
    }
    return switch (refused.error().get()) {
      case USER_EMPTY, AUTH_FAILED, INVALID_AUTH_TOKEN -> Code.LOGIN;
      case PERMISSION_DENIED -> Code.DENIED;
      case COMPACTED -> Code.COMPACTED;
      case LEASE_NOT_FOUND -> Code.LEASE_ENDED;
      default -> Code.FAILED;
    };
  }

  Code code() {
    return code;
  }

  String text() {
    return String.valueOf(getMessage());
  }

  Json json() {
    return new Json().text("code", code.label()).label("message", text());
  }
}
