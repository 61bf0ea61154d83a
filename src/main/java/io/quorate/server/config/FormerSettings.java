package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.flags.FeatureGates;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.flags.FormerFlag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives each {@link FormerFlag} its effect. As a variable or in the file, neither a conflict nor an
 * unusable value prevents the start.
 */
public final class FormerSettings {
  private FormerSettings() {}

  /** Sets the successors of the former flags in {@code values}; returns a warning for each. */
  public static List<FlagNotice> translate(FlagValues values) {
    List<FlagNotice> notices = new ArrayList<>();
    for (FormerFlag former : FormerFlag.ALL) {
      values.former(former).ifPresent(value -> notices.add(translate(former, value, values)));
    }
    return notices;
  }

  private static FlagNotice translate(FormerFlag former, String value, FlagValues values) {
    String name = "--" + former.key();
    try {
      return switch (former) {
        case FormerFlag.Renamed renamed -> {
          Flag successor = renamed.successor();
          if (values.isSet(successor)) {
            yield FlagNotice.ignored(name, "--" + successor.key() + " is also set");
          }
          set(successor, value, values);
          yield new FlagNotice(FlagNotice.Kind.RENAMED, name, "--" + successor.key());
        }
        case FormerFlag.Gate gate -> {
          if (values.gates().containsKey(gate.gate())) {
            yield FlagNotice.ignored(name, "--feature-gates also sets " + gate.gate());
          }
          String pair = gate.gate() + "=" + value;
          set(Flag.FEATURE_GATES, values.text(Flag.FEATURE_GATES) + "," + pair, values);
          yield new FlagNotice(FlagNotice.Kind.RENAMED, name, "--feature-gates=" + pair);
        }
        case FormerFlag.Ignored ignored -> FlagNotice.ignored(name, ignored.reason());
      };
    } catch (BadValueException e) {
      return FlagNotice.ignored(name, String.valueOf(e.getMessage()));
    }
  }

  /** Sets {@code flag}, unless {@link ConfigResolver} would refuse the value. */
  private static void set(Flag flag, String value, FlagValues values) throws BadValueException {
    FlagValues alone = new FlagValues();
    alone.put(flag, value);
    if (FeatureGates.lacksCheckpoints(alone.gates())) {
      throw new BadValueException("LeaseCheckpointPersist requires LeaseCheckpoint");
    }
    long samples = alone.number(Flag.DISTRIBUTED_TRACING_SAMPLING_RATE);
    if (samples < 0
        || samples > TracingSettings.MILLION
        || alone.duration(Flag.COMPACT_HASH_CHECK_TIME).compareTo(Duration.ZERO) <= 0) {
      throw new BadValueException("value out of range");
    }
    // Spelling out etcd's default must not override that of --stateful-set.
    if (!flag.isDefault(value)) {
      values.put(flag, value);
    }
  }

  /** Whether etcd 3.5 would run as a proxy if it had no data. */
  static boolean asksForProxy(FlagValues values) {
    return List.of("on", "readonly").contains(values.former(FormerFlag.PROXY).orElse(""));
  }

  /** Whether etcd would find its cluster by v2 discovery if it had no data. */
  static boolean asksForDiscovery(FlagValues values) {
    return !values.former(FormerFlag.DISCOVERY).orElse("").isEmpty();
  }
}
