package io.quorate.node.takeover;

import com.typesafe.config.Config;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.peer.PeerUrl;
import io.quorate.net.sockets.Sockets;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.etcdformat.EtcdJson;
import io.quorate.node.etcdformat.EtcdState;
import io.quorate.platform.log.Progress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Checks that the members of a running etcd cluster respond and agree. It uses their peer ports,
 * which need no password, and thereby tests the addresses and certificates of the takeover. Members
 * are asked one at a time, since hashing can delay their writes. Blocks.
 */
final class RunningEtcd {
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(10);

  /** etcd shows no progress of a hash. It is stuck if it reads less than this in a second. */
  private static final long HASH_BYTES_MIN = 1 << 20;

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  private static final int HASH_ROUNDS_MAX = 5;
  private static final int RESPONSE_BYTES_MAX = 1 << 20;

  /** As a revision, the current one of each member. */
  private static final long CURRENT = 0;

  private record Hash(long revision, long compacted, long value) {}

  private final TlsContext tls;
  private final Config settings;
  private final Duration hashWithin;
  private final List<String> obstacles = new ArrayList<>();

  /** The errors of the members that do not respond. */
  private final List<String> silent = new ArrayList<>();

  private RunningEtcd(TlsContext tls, Config settings, long storeBytes) {
    this.settings = settings;
    this.hashWithin = Progress.STUCK_AFTER.plusSeconds(storeBytes / HASH_BYTES_MIN);
    this.tls = tls;
  }

  /** Whether all members have a TCP address. */
  static boolean canAsk(EtcdState state) {
    return state.members().stream()
        .allMatch(member -> member.peerUrls().stream().allMatch(url -> url.startsWith("http")));
  }

  /** The obstacles, each in one line with its remedy. */
  static List<String> check(EtcdState state, long storeBytes, TlsContext tls, Config settings) {
    RunningEtcd cluster = new RunningEtcd(tls, settings, storeBytes);
    cluster.compareHashes(
        state.members().stream().filter(member -> cluster.agrees(member, state)).toList(),
        state.revision());
    if (cluster.silent.size() == state.members().size()) {
      return List.of(
          "no member responds ("
              + cluster.silent.get(0)
              + "): the dry run needs a running etcd, and the member's --peer-* flags");
    }
    return cluster.obstacles;
  }

  private boolean agrees(ClusterMember member, EtcdState state) {
    Map<Long, List<String>> listed = new LinkedHashMap<>();
    try {
      for (JsonNode each : get(member, "/members", "", ANSWER_WITHIN)) {
        listed.put(EtcdJson.id(each.path("id")), EtcdJson.peerUrls(each));
      }
    } catch (IOException e) {
      silent.add(TlsContext.describeFailure(e));
      obstacles.add(
          NextStep.name(member)
              + " does not respond ("
              + TlsContext.describeFailure(e)
              + "): start it, correct its peer URL or the certificates, or, if it is lost, run"
              + " \"etcdctl member remove\"");
      return false;
    }
    boolean isSame =
        state.members().stream()
            .collect(Collectors.toMap(ClusterMember::id, ClusterMember::peerUrls))
            .equals(listed);
    if (!isSame) {
      obstacles.add(NextStep.hasOtherMembers(member));
    }
    return isSame;
  }

  /**
   * Hashes can be compared at one revision, after the same compaction. Members of a busy cluster
   * share only a past revision, which in an idle one may be compacted. So the rounds alternate.
   */
  private void compareHashes(List<ClusterMember> members, long first) {
    long revision = first;
    String failure = "their revisions differ";
    for (int round = 0; round < HASH_ROUNDS_MAX; round++) {
      Map<ClusterMember, Hash> hashes = new LinkedHashMap<>();
      try {
        for (ClusterMember member : members) {
          Progress.current().report("comparing the hashes", hashes.size(), members.size());
          hashes.put(member, hash(member, revision));
        }
        if (areEqual(hashes, Hash::revision) && areEqual(hashes, Hash::compacted)) {
          if (!areEqual(hashes, Hash::value)) {
            obstacles.add(unequal(hashes));
          }
          return;
        }
      } catch (IOException e) {
        failure = TlsContext.describeFailure(e);
      }
      revision =
          revision == CURRENT
              ? hashes.values().stream().mapToLong(Hash::revision).max().orElse(CURRENT)
              : CURRENT;
      LockSupport.parkNanos(RETRY_AFTER.toNanos());
    }
    obstacles.add(
        "the hashes of the members cannot be compared ("
            + failure
            + "): wait until all have caught up, or replace a member that stays behind");
  }

  private static boolean areEqual(Map<ClusterMember, Hash> hashes, Function<Hash, Long> part) {
    return hashes.values().stream().map(part).distinct().count() <= 1;
  }

  private static String unequal(Map<ClusterMember, Hash> hashes) {
    return hashes.entrySet().stream()
        .map(each -> NextStep.name(each.getKey()) + " has " + each.getValue().value())
        .collect(
            Collectors.joining(
                ", ",
                "the hashes of the members differ (",
                "): replace the members with wrong data"));
  }

  private Hash hash(ClusterMember member, long revision) throws IOException {
    JsonNode hash = get(member, "/members/hashkv", "{\"revision\":" + revision + "}", hashWithin);
    return new Hash(
        revision == CURRENT ? hash.at("/header/revision").asLong(0) : revision,
        hash.path("compact_revision").asLong(0),
        hash.path("hash").asLong(0));
  }

  private JsonNode get(ClusterMember member, String path, String body, Duration within)
      throws IOException {
    IOException failure = new IOException("no peer URL");
    for (String url : member.peerUrls()) {
      try {
        return get(PeerUrl.of(url), path, body, within);
      } catch (IOException e) {
        failure = e;
      }
    }
    throw failure;
  }

  /** The JDK's HTTP client rejects host names with an underscore, which peer URLs may have. */
  private JsonNode get(PeerUrl url, String path, String body, Duration within) throws IOException {
    try (Socket plain = new Socket()) {
      Sockets.bindLocal(plain, settings);
      plain.connect(new InetSocketAddress(url.host(), url.port()), (int) ANSWER_WITHIN.toMillis());
      plain.setSoTimeout((int) within.toMillis());
      Socket socket =
          url.tls()
              ? tls.context(url.host())
                  .getSocketFactory()
                  .createSocket(plain, url.host(), url.port(), true)
              : plain;
      String head = "GET " + path + " HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n";
      socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
      String[] response =
          new String(socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX), StandardCharsets.UTF_8)
              .split("\r\n\r\n", 2);
      if (response.length < 2 || !response[0].matches("(?s)HTTP/1\\.[01] 200 .*")) {
        throw new IOException(response.length < 2 ? "no HTTP response" : response[1].strip());
      }
      return EtcdJson.parse(response[1]);
    }
  }
}
