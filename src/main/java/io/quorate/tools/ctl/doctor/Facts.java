package io.quorate.tools.ctl.doctor;

import io.quorate.client.wire.Endpoint;
import io.quorate.proto.etcd.MemberListResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that was collected.
 *
 * @param members the member list
 * @param probes first the endpoints of the flags, then those that members advertise
 * @param hasAuth whether authentication is enabled
 * @param hasApiServer whether the keys of a kube-apiserver were found
 * @param hasClientCertificate whether the doctor has shown one
 * @param backups what {@code --backup} names
 */
record Facts(
    Instant now,
    Observation<MemberListResponse> members,
    List<Probe> probes,
    Observation<Boolean> hasAuth,
    boolean hasApiServer,
    boolean hasClientCertificate,
    Optional<Backups> backups) {

  /** The number of voters; 0 without a member list. */
  long voters() {
    return members.value().stream()
        .flatMap(list -> list.getMembersList().stream())
        .filter(member -> !member.getIsLearner())
        .count();
  }

  /**
   * The results of probing one endpoint.
   *
   * @param last a later reading; the first one if no member has responded to that
   * @param readFailure why a linearizable read has failed; empty if none has, or none was tried
   * @param certificates the chain of the TLS handshake
   * @param pages further pages by their paths, as far as they could be read
   */
  record Probe(
      Endpoint endpoint,
      Reading first,
      Reading last,
      Optional<String> readFailure,
      List<Certificate> certificates,
      Map<String, String> pages) {
    static final String FLEET = "/fleet";
    static final String VARS = "/debug/vars";
  }

  record Certificate(String subject, Instant end) {}

  /** The time of the last backup of this cluster in a folder or a metrics file. */
  record Backups(String path, Observation<Instant> last, Duration ageMax) {}
}
