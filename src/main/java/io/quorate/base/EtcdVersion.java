package io.quorate.base;

/** The version of etcd whose API and tools Quorate implements. */
public final class EtcdVersion {
  /** The release. */
  public static final String RELEASE = "3.7.5";

  /** The version of its API: the release without the patch number. */
  public static final String API = RELEASE.substring(0, RELEASE.lastIndexOf('.'));

  private EtcdVersion() {}
}
