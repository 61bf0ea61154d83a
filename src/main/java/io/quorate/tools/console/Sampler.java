package io.quorate.tools.console;

import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.console.Sample.Down;
import io.quorate.tools.console.Sample.MemberSample;
import io.quorate.tools.console.Sample.Read;
import io.quorate.tools.console.Sample.Scrape;
import io.quorate.tools.console.Sample.Unread;
import io.quorate.tools.console.Sample.Up;
import io.quorate.tools.ctl.session.MemberPage;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Asks every member for its status and its metrics. Not thread-safe.
 *
 * <p>A member is whoever reports its id, first at an endpoint of the flags: behind a tunnel, the
 * advertised URLs lead nowhere or to somebody else.
 */
final class Sampler {
  private static final int ENDPOINTS_MAX = 64;

  /** The members are asked even if the cluster as a whole does not respond. */
  private static final Duration CLUSTER_WAIT_MAX = Duration.ofSeconds(2);

  private static final Pattern HEAP = Pattern.compile("\"HeapAlloc\":(\\d+)");

  private final Workers workers;
  private MemberListResponse known = MemberListResponse.getDefaultInstance();
  private List<AlarmMember> alarms = List.of();

  Sampler(Workers workers) {
    this.workers = workers;
  }

  Sample sample(Cluster cluster) {
    Optional<Failure> problem = Optional.empty();
    try {
      // The first call has to connect and to log in.
      BlockingChannel any =
          known.hasHeader() ? cluster.any().within(CLUSTER_WAIT_MAX) : cluster.any();
      known =
          any.call(
              RpcMethods.MEMBER_LIST.with(Idempotency.ANY_ENDPOINT),
              MemberListRequest.getDefaultInstance());
    } catch (Failure e) {
      problem = Optional.of(e);
    }
    List<Member> members =
        known.getMembersList().stream()
            .sorted(Comparator.comparing(Member::getName).thenComparingLong(Member::getID))
            .toList();
    List<MemberSample> seen =
        problem
            .filter(why -> why.code() == Code.LOGIN || members.isEmpty())
            .map(
                why -> members.stream().<MemberSample>map(member -> new Down(member, why)).toList())
            .orElseGet(() -> ask(cluster, members));
    refreshAlarms(cluster, seen);
    return new Sample(System.currentTimeMillis(), seen, alarms, problem);
  }

  private List<MemberSample> ask(Cluster cluster, List<Member> members) {
    List<Endpoint> endpoints =
        Stream.concat(
                cluster.endpoints().stream(),
                members.stream().flatMap(member -> advertised(cluster, member)))
            .distinct()
            .limit(ENDPOINTS_MAX)
            .toList();
    cluster.retain(endpoints);
    List<Workers.Result<Endpoint, StatusResponse>> statuses =
        workers.ask(endpoints, endpoint -> status(cluster.at(endpoint)));
    return workers.ask(members, member -> see(cluster, member, statuses)).stream()
        .map(result -> result.orElse(why -> new Down(result.subject(), why)))
        .toList();
  }

  static StatusResponse status(BlockingChannel member) {
    return member.call(RpcMethods.STATUS, StatusRequest.getDefaultInstance());
  }

  private static Stream<Endpoint> advertised(Cluster cluster, Member member) {
    return member.getClientURLsList().stream().flatMap(url -> cluster.usable(url).stream());
  }

  private MemberSample see(
      Cluster cluster, Member member, List<Workers.Result<Endpoint, StatusResponse>> statuses) {
    for (var result : statuses) {
      StatusResponse status = result.orElse(why -> StatusResponse.getDefaultInstance());
      if (status.getHeader().getMemberId() == member.getID()
          && status.getHeader().getClusterId() == known.getHeader().getClusterId()) {
        return new Up(member, result.subject(), status, scrape(cluster, result.subject(), member));
      }
    }
    List<Endpoint> own = advertised(cluster, member).toList();
    for (var result : statuses) {
      if (own.contains(result.subject())) {
        result.get();
        throw new Failure(Code.FAILED, result.subject() + " belongs to another member");
      }
    }
    throw member.getClientURLsList().isEmpty()
        ? new Failure(Code.UNAVAILABLE, "it has not started yet")
        : new Failure(
            Code.FAILED,
            "it advertises no URL that the console may use, such as one with TLS if TLS is"
                + " configured; name it in --endpoints");
  }

  private static Scrape scrape(Cluster cluster, Endpoint endpoint, Member member) {
    Metrics metrics;
    try {
      metrics =
          new Metrics(MemberPage.read(cluster.tls(), endpoint, "/metrics"), System.nanoTime());
    } catch (IOException | IllegalArgumentException e) {
      return new Unread("cannot read " + endpoint + "/metrics: " + e);
    }
    if (!metrics.isOf(member.getID())) {
      return new Unread(endpoint + "/metrics does not have the metrics of this member");
    }
    double heap = metrics.value(Metrics.HEAP);
    return new Read(metrics, Double.isNaN(heap) ? heap(cluster, endpoint) : heap);
  }

  /** Quorate has none of the metrics of Go. */
  private static double heap(Cluster cluster, Endpoint endpoint) {
    try {
      Matcher found = HEAP.matcher(MemberPage.read(cluster.tls(), endpoint, "/debug/vars"));
      return found.find() ? Double.parseDouble(found.group(1)) : Double.NaN;
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  /** Listing alarms writes to etcd's log, so it is done only if a status mentions one. */
  private void refreshAlarms(Cluster cluster, List<MemberSample> members) {
    boolean isRaised =
        members.stream()
            .flatMap(
                seen -> seen instanceof Up up ? up.status().getErrorsList().stream() : Stream.of())
            .anyMatch(error -> error.contains("alarm:"));
    try {
      alarms = isRaised ? alarms(cluster.any().within(CLUSTER_WAIT_MAX)) : List.of();
    } catch (Failure e) {
      // The last list stays, and the errors of the members name the alarms, too.
      return;
    }
  }

  private static List<AlarmMember> alarms(BlockingChannel link) {
    return link.call(
            RpcMethods.ALARM.with(Idempotency.IDEMPOTENT), AlarmRequest.getDefaultInstance())
        .getAlarmsList();
  }
}
