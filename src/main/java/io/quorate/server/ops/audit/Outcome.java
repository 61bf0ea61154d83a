package io.quorate.server.ops.audit;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.Redirects;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.node.commands.AuthRequests;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.node.raft.MemberState;
import java.util.Locale;
import java.util.Set;

/** Whether a call has had its effect. */
enum Outcome {
  OK,
  /** It has had none. */
  REFUSED,
  /** It may have had it, or may still have it. */
  UNKNOWN;

  /** The texts of refusals whose codes alone would leave the outcome open. */
  private static final Set<String> REFUSALS =
      Set.of(
          EtcdError.NO_LEADER.text(),
          EtcdError.UNHEALTHY.text(),
          QuarantinedException.REFUSAL,
          MemberState.NOT_CAUGHT_UP,
          Redirects.FOR_GO_CLIENT,
          AuthRequests.noPassword().text(),
          "election: not leader",
          "election: no leader",
          "\"leader\" field must be provided",
          "bcrypt: password length exceeds 72 bytes");

  /** How the errors for requests that cannot be decoded begin. */
  private static final String MALFORMED = "grpc: ";

  private final String word = name().toLowerCase(Locale.ROOT);

  static Outcome of(GrpcStatus status) {
    if (status.isOk()) {
      return OK;
    }
    if (REFUSALS.contains(status.text()) || status.text().startsWith(MALFORMED)) {
      return REFUSED;
    }
    // Locks and elections report the errors of their inner calls with the code UNKNOWN.
    Code code = EtcdError.ofText(status.text()).map(EtcdError::code).orElse(status.code());
    return switch (code) {
      case CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE, UNKNOWN, INTERNAL -> UNKNOWN;
      default -> REFUSED;
    };
  }

  /** The text of {@code status} if it is a fixed one; any other might quote the request. */
  static String safeText(GrpcStatus status) {
    String text = status.text();
    return text.isEmpty() || REFUSALS.contains(text) || EtcdError.ofText(text).isPresent()
        ? text
        : "";
  }

  String word() {
    return word;
  }
}
