package io.quorate.net.discovery;

/**
 * The ordinals that the pods of a StatefulSet are to have.
 *
 * @param first that of the first pod, {@code spec.ordinals.start}
 * @param replicas the number of pods
 */
public record PodOrdinals(int first, int replicas) {
  /** The ordinal after that of the last pod. */
  public int end() {
    return first + replicas;
  }

  /** Whether the pod with {@code ordinal} is to exist. */
  public boolean contains(int ordinal) {
    return ordinal >= first && ordinal < end();
  }
}
