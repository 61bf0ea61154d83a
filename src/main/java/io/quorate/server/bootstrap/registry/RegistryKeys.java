package io.quorate.server.bootstrap.registry;

import io.quorate.node.datadir.MemberIdentity;
import java.nio.file.Path;

/**
 * The keys of one cluster in the registry. Founders that run etcd use the same ones.
 *
 * <pre>
 * /_etcd/registry/TOKEN/_config/size      how many members the cluster begins with
 * /_etcd/registry/TOKEN/members/ID        NAME=URL,NAME=URL of the founder with this id
 * </pre>
 *
 * @param cluster the common prefix
 */
record RegistryKeys(String cluster) {
  private static final String REGISTRY = "/_etcd/registry";

  static RegistryKeys of(String token) {
    // A token may have slashes and dots, which etcd resolves like those of a path.
    return new RegistryKeys(Path.of(REGISTRY, token).normalize().toString());
  }

  String size() {
    return cluster + "/_config/size";
  }

  String members() {
    return cluster + "/members/";
  }

  String member(long id) {
    return members() + MemberIdentity.hex(id);
  }
}
