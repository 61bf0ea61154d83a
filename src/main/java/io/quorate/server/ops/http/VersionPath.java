package io.quorate.server.ops.http;

import io.quorate.net.grpc.HttpRoutes;
import io.quorate.node.raft.MemberState;

/** The route {@code /version}: the versions of the member, of the cluster and of the storage. */
final class VersionPath implements HttpRoutes.Handler {
  static final String PATH = "/version";

  private final MemberState state;
  private final String server;

  /**
   * The route of one member.
   *
   * @param server the version of etcd whose API the member implements
   */
  VersionPath(MemberState state, String server) {
    this.state = state;
    this.server = server;
  }

  @Override
  public void handle(HttpRoutes.Request call, HttpRoutes.Reply reply) {
    HttpReplies.get(call, reply, () -> HttpReplies.send(reply, HttpReplies.JSON, body()));
  }

  private String body() {
    // The storage follows the cluster version at once; its format is Quorate's own.
    String cluster = state.summary().versions().current().withPatch();
    return String.format(
        "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\"}",
        server, cluster, cluster);
  }
}
