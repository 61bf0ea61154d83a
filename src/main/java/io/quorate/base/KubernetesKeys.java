package io.quorate.base;

/**
 * How kube-apiserver names its keys. Below the <i>root</i>, which is its {@code --etcd-prefix} with
 * a slash at the end, each resource has a directory. The rules hold for encrypted values, too.
 */
public final class KubernetesKeys {
  /** The default root. */
  public static final String ROOT = "/registry/";

  /** The most parts of a root that is searched for. */
  public static final int ROOT_PARTS_MAX = 4;

  private KubernetesKeys() {}

  /** A key that exists if, and only if, {@code prefix} is a root. */
  public static Bytes markerOf(Bytes prefix) {
    return prefix.concat(Bytes.utf8("namespaces/kube-system"));
  }

  /** How many parts the directory of a resource has, by the {@code first} of them. */
  public static int resourceParts(String first) {
    return first.contains(".") || first.equals("services") ? 2 : 1;
  }
}
