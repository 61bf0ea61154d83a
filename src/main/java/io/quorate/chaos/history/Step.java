package io.quorate.chaos.history;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** One step of a {@link Request}. Keys and values are text. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "step")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Step.Read.class, name = "read"),
  @JsonSubTypes.Type(value = Step.Range.class, name = "scan"),
  @JsonSubTypes.Type(value = Step.Write.class, name = "write"),
  @JsonSubTypes.Type(value = Step.Delete.class, name = "remove"),
  @JsonSubTypes.Type(value = Step.Generated.class, name = "generated"),
})
public sealed interface Step {
  /** Reads one key. */
  record Read(String key) implements Step {}

  /** Reads all keys with a prefix, in order. */
  record Range(String prefix) implements Step {}

  /**
   * Writes one key.
   *
   * @param lease the lease to attach it to, or 0
   */
  record Write(String key, String value, long lease) implements Step {}

  /** Deletes one key if it exists. */
  record Delete(String key) implements Step {}

  /** A call of the workload {@code grammar}, whose client checks the answer itself. */
  record Generated(String method, boolean mayWrite) implements Step {}
}
