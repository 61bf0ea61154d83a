package io.quorate.server;

import io.quorate.core.statemachine.ClusterVersion;

/**
 * The versions that the process reports. The launcher reads the same versions from {@code
 * conf/version.txt}.
 */
public final class Version {
  /** The version of etcd whose API Quorate implements. */
  public static final String ETCD = "3.7.3";

  /** The storage version that this etcd reports. The file formats are Quorate's. */
  public static final String STORAGE = ClusterVersion.SUPPORTED.withPatch();

  /** The version of Quorate. */
  public static final String QUORATE = "0.1.0";

  private Version() {}

  /** What {@code --version} prints. */
  static String text() {
    return "etcd Version: " + ETCD + "\nQuorate Version: " + QUORATE + "\n";
  }
}
