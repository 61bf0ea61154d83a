package io.quorate.chaos.grammar;

import com.google.protobuf.Message;
import io.quorate.base.EtcdError.Code;

/** What a server answers to a {@link Call}. */
public sealed interface CallResult {
  /** The call succeeded. */
  record Response(Message message) implements CallResult {
    @Override
    public String toString() {
      return "{ " + MessageText.of(message) + " }";
    }
  }

  /** The call was refused, and had no effect. */
  record Refusal(Code code, String text) implements CallResult {
    @Override
    public String toString() {
      return code + ": " + text;
    }
  }
}
