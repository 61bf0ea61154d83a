package io.quorate.flags;

import io.quorate.base.BadValueException;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The feature gates of etcd 3.7.5. Only {@code SetMemberLocalAddr} has an effect. What the others
 * enable is always on, such as the checks for corruption, or concerns a part that Quorate does not
 * have.
 */
public final class FeatureGates {
  private static final String ALL_ALPHA = "AllAlpha";
  private static final String ALL_BETA = "AllBeta";
  private static final String LEASE_CHECKPOINT = "LeaseCheckpoint";
  private static final String LEASE_CHECKPOINT_PERSIST = "LeaseCheckpointPersist";
  private static final String LOCAL_ADDRESS = "SetMemberLocalAddr";
  private static final Set<String> NAMES =
      Set.of(
          ALL_ALPHA,
          ALL_BETA,
          "CompactHashCheck",
          "FastLeaseKeepAlive",
          "InitialCorruptCheck",
          LEASE_CHECKPOINT,
          LEASE_CHECKPOINT_PERSIST,
          "PriorityRequest",
          LOCAL_ADDRESS,
          "StopGRPCServiceOnDefrag",
          "TxnModeWriteWithSharedBuffer");

  /** Gates of etcd 3.8, which are accepted but are not among the metrics of this version. */
  private static final Set<String> LATER = Set.of("NonBlockingDefrag");

  /** These are enabled by default, the others are not. */
  private static final Set<String> BETA =
      Set.of("FastLeaseKeepAlive", "TxnModeWriteWithSharedBuffer");

  /**
   * A feature gate of etcd.
   *
   * @param beta whether its stage is beta, and not alpha
   */
  public record Feature(String name, boolean beta, boolean enabled) {}

  private FeatureGates() {}

  /** All gates in alphabetical order, as they are with the flag's value {@code gates}. */
  public static List<Feature> all(Map<String, Boolean> gates) {
    return NAMES.stream().sorted().map(name -> feature(name, gates)).toList();
  }

  /** Whether a member with {@code features} dials its peers from its advertised address. */
  public static boolean setsLocalAddress(List<Feature> features) {
    return features.stream().anyMatch(gate -> gate.name().equals(LOCAL_ADDRESS) && gate.enabled());
  }

  private static Feature feature(String name, Map<String, Boolean> gates) {
    if (name.equals(ALL_ALPHA) || name.equals(ALL_BETA)) {
      return new Feature(name, name.equals(ALL_BETA), gates.getOrDefault(name, false));
    }
    boolean beta = BETA.contains(name);
    boolean others = gates.getOrDefault(beta ? ALL_BETA : ALL_ALPHA, beta);
    return new Feature(name, beta, gates.getOrDefault(name, others));
  }

  /**
   * Parses a list such as {@code LeaseCheckpoint=true,AllBeta=false}, and refuses unknown names.
   */
  static Map<String, Boolean> parse(String text) throws BadValueException {
    Map<String, Boolean> gates = new TreeMap<>();
    for (String pair : text.split(",", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = (equals < 0 ? pair : pair.substring(0, equals)).strip();
      if (equals < 0) {
        throw new BadValueException("missing bool value for " + name);
      }
      gates.put(name, isTrue(name, pair.substring(equals + 1).strip()));
    }
    for (String name : gates.keySet()) {
      if (!NAMES.contains(name) && !LATER.contains(name)) {
        throw new BadValueException("unrecognized feature gate: " + name);
      }
    }
    return gates;
  }

  private static boolean isTrue(String name, String value) throws BadValueException {
    try {
      return GoNumbers.parseBool(value);
    } catch (NumberFormatException e) {
      throw new BadValueException(
          String.format(
              "invalid value of %s=%s, err: strconv.ParseBool: parsing %s: invalid syntax",
              name, value, GoText.quote(value)));
    }
  }

  /** Whether {@code gates} persist checkpoints of leases without making any, which etcd refuses. */
  public static boolean lacksCheckpoints(Map<String, Boolean> gates) {
    boolean alpha = gates.getOrDefault(ALL_ALPHA, false);
    return gates.getOrDefault(LEASE_CHECKPOINT_PERSIST, alpha)
        && !gates.getOrDefault(LEASE_CHECKPOINT, alpha);
  }
}
