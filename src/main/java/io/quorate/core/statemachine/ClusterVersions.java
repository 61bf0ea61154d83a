package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.FormatVersions;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;

/**
 * The version that a cluster uses, and the one that it is being downgraded to. The rules are etcd's
 * (server/etcdserver/version). A downgrade first lowers the cluster version, so that members of the
 * target version may join. It ends once every member has that version.
 *
 * @param current the version that all members use
 * @param downgradeTarget the target of a downgrade under way
 */
public record ClusterVersions(ClusterVersion current, Optional<ClusterVersion> downgradeTarget) {
  /** The versions of a cluster that has never changed them. */
  public static final ClusterVersions INITIAL =
      new ClusterVersions(new ClusterVersion(3, 7), Optional.empty());

  /** Refuses a downgrade to {@code target}, with etcd's error, if it may not begin. */
  public void checkDowngrade(ClusterVersion target) {
    if (!target.equals(current.predecessor())) {
      throw EtcdError.INVALID_DOWNGRADE_TARGET_VERSION.exception();
    }
    if (downgradeTarget.isPresent()) {
      throw EtcdError.DOWNGRADE_IN_PROCESS.exception();
    }
  }

  /** The next cluster version, given what each member supports; empty if the present one stays. */
  public Optional<ClusterVersion> next(Collection<ClusterVersion> supported) {
    ClusterVersion lowest = Collections.min(supported);
    if (downgradeTarget.isPresent()) {
      return downgradeTarget.filter(
          target -> target.equals(current.predecessor()) && target.equals(lowest.predecessor()));
    }
    boolean upgrade = current.major() == lowest.major() && current.compareTo(lowest) < 0;
    return upgrade ? Optional.of(lowest) : Optional.empty();
  }

  /** Whether each member supports just the target of the downgrade, which is thus complete. */
  public boolean isDowngraded(Collection<ClusterVersion> supported) {
    return downgradeTarget.isPresent()
        && supported.stream().allMatch(version -> version.equals(downgradeTarget.get()));
  }

  ClusterVersions withCurrent(ClusterVersion next) {
    return new ClusterVersions(next, downgradeTarget);
  }

  ClusterVersions withDowngrade(Optional<ClusterVersion> target) {
    return new ClusterVersions(current, target);
  }

  /** Encodes this for the table of single values. */
  Bytes encode() {
    ByteWriter out = new ByteWriter(16).put(FormatVersions.CLUSTER_VERSIONS);
    current.writeTo(out);
    ClusterVersion.writeOptional(out, downgradeTarget);
    return out.toBytes();
  }

  static ClusterVersions decode(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    int format = in.get();
    if (format != FormatVersions.CLUSTER_VERSIONS) {
      throw new IllegalArgumentException(
          "format " + format + " of versions, expected " + FormatVersions.CLUSTER_VERSIONS);
    }
    return new ClusterVersions(ClusterVersion.read(in), ClusterVersion.readOptional(in));
  }
}
