package io.quorate.tools.values;

/** How a value is shown. */
public enum Format {
  /** Indented, with its numbers, strings and order unchanged. */
  JSON,
  /** As it is written. */
  YAML,
  /** As it is written; any value can be shown so. */
  TEXT,
  /** Offsets, bytes and their characters; any value can be shown so. */
  HEX,
  /** An object of Kubernetes in protobuf, as YAML with the names of its fields. */
  KUBERNETES,
  /** What the API server of Kubernetes has encrypted: only the provider and the key's name. */
  ENCRYPTED
}
