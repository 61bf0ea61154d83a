package io.quorate.server.ops.http;

import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.grpc.HttpAccess;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.request.EtcdExceptions;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The paths of etcd's peer port that operators and health checks use: {@code /version}, {@code
 * /members}, {@code /raft/probing} and {@code /downgrade/enabled}. Members exchange the rest by a
 * protocol of their own.
 */
public final class PeerHttp implements HttpRoutes {
  private static final JsonFactory JSON = new JsonFactory();

  private static final int INTERNAL_ERROR = 500;

  /** No scripts of browsers, as in etcd. */
  private static final HttpAccess ACCESS = new HttpAccess(Set.of(), Set.of("*"));

  private final MemberState state;
  private final RaftRequests requests;
  private final VersionPath version;

  /**
   * The routes of one member.
   *
   * @param etcd the version of etcd whose API the member implements
   */
  public PeerHttp(MemberState state, RaftRequests requests, String etcd) {
    this.state = state;
    this.requests = requests;
    this.version = new VersionPath(state, etcd);
  }

  @Override
  public @Nullable Handler find(String path) {
    return switch (path) {
      case VersionPath.PATH -> version;
      case "/members" -> (call, reply) -> HttpReplies.get(call, reply, () -> members(reply));
      case "/raft/probing" -> (call, reply) -> HttpReplies.send(reply, HttpReplies.TEXT, probing());
      case "/downgrade/enabled" ->
          (call, reply) -> HttpReplies.get(call, reply, () -> downgradeEnabled(reply));
      default -> null;
    };
  }

  @Override
  public HttpAccess access() {
    return ACCESS;
  }

  private Map<String, String> clusterId() {
    return Map.of("X-Etcd-Cluster-Id", Long.toHexString(state.clusterId()));
  }

  private void members(Reply reply) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      out.writeStartArray();
      for (ClusterMember member : state.members()) {
        member(out, member);
      }
      out.writeEndArray();
    }
    HttpReplies.send(reply, HttpReplies.JSON, clusterId(), text + "\n");
  }

  /** Writes a member as etcd does, without empty fields. */
  private static void member(JsonGenerator out, ClusterMember member) {
    out.writeStartObject();
    out.writeName("id");
    out.writeNumber(Long.toUnsignedString(member.id()));
    array(out, "peerURLs", member.peerUrls());
    if (member.learner()) {
      out.writeBooleanProperty("isLearner", true);
    }
    if (!member.name().isEmpty()) {
      out.writeStringProperty("name", member.name());
    }
    if (!member.clientUrls().isEmpty()) {
      array(out, "clientURLs", member.clientUrls());
    }
    out.writeEndObject();
  }

  private static void array(JsonGenerator out, String name, List<String> texts) {
    out.writeArrayPropertyStart(name);
    for (String text : texts) {
      out.writeString(text);
    }
    out.writeEndArray();
  }

  private static String probing() {
    return "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n";
  }

  /** Answers with a linearizable read. */
  private void downgradeEnabled(Reply reply) {
    requests
        .readIndex()
        .whenComplete((confirmed, failure) -> {
          if (failure == null) {
            boolean enabled = state.summary().versions().downgradeTarget().isPresent();
            HttpReplies.send(reply, "text/plain", clusterId(), "" + enabled);
          } else {
            HttpReplies.error(
                reply,
                INTERNAL_ERROR,
                "failed linearized read: " + EtcdExceptions.of(failure).text());
          }
        });
  }
}
