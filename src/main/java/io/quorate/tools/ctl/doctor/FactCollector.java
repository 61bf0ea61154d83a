package io.quorate.tools.ctl.doctor;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.threads.Daemons;
import io.quorate.platform.threads.Failures;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.doctor.Facts.Certificate;
import io.quorate.tools.ctl.doctor.Facts.Probe;
import io.quorate.tools.ctl.doctor.Observation.Denied;
import io.quorate.tools.ctl.doctor.Observation.Known;
import io.quorate.tools.ctl.doctor.Observation.Missing;
import io.quorate.tools.ctl.doctor.Reading.Scrape;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.session.Connector.Target;
import io.quorate.tools.ctl.session.Interruption;
import io.quorate.tools.ctl.session.MemberMetrics;
import io.quorate.tools.ctl.session.MemberPage;
import io.quorate.tools.inspect.Inspector;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Collects the facts in three rounds: the endpoints of the flags, those that members advertise, and
 * after a pause all that have responded. The questions of a round are asked at once, and each ends
 * with the command's time-out. Not thread-safe.
 */
final class FactCollector implements AutoCloseable {
  private static final int ENDPOINTS_MAX = 64;

  /** The read of {@code endpoint health}. */
  private static final RangeRequest READ =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("health"))
          .setCountOnly(true)
          .build();

  /** Where kube-apiserver coordinates its compactions, whatever its prefix is. */
  private static final RangeRequest COMPACTIONS =
      READ.toBuilder().setKey(ByteString.copyFromUtf8("compact_rev_key")).build();

  /** Where each kube-apiserver registers from its start on. */
  private static final RangeRequest API_SERVERS =
      READ.toBuilder()
          .setKey(ByteString.copyFromUtf8("/registry/masterleases/"))
          .setRangeEnd(ByteString.copyFromUtf8("/registry/masterleases0"))
          .build();

  private final Target target;
  private final Map<Endpoint, Line> lines = new LinkedHashMap<>();

  /** The connection to an endpoint, and the questions of the first reading. */
  private record Line(
      Endpoint endpoint,
      GrpcChannel channel,
      CompletableFuture<Reading> first,
      CompletableFuture<Observation<MemberListResponse>> members,
      CompletableFuture<Observation<List<Certificate>>> certificates) {}

  FactCollector(Target target) {
    this.target = target;
  }

  /**
   * Blocks for at most three time-outs and {@code window}.
   *
   * @param backups looks for the backups of the cluster with this id, if that is known
   */
  Facts examine(Duration window, Function<Optional<Long>, Optional<Facts.Backups>> backups) {
    target.settings().endpoints().forEach(this::open);
    Observation<MemberListResponse> members = members();
    members.value().stream()
        .flatMap(list -> list.getMembersList().stream())
        .flatMap(member -> member.getClientURLsList().stream())
        .flatMap(url -> target.usable(url).stream())
        .forEach(this::open);
    List<Line> responding = lines.values().stream().filter(FactCollector::responds).toList();
    if (!responding.isEmpty()) {
      Interruption.sleep(window);
    }
    CompletableFuture<Observation<Boolean>> hasAuth = hasAuth(responding);
    CompletableFuture<Boolean> hasApiServer = hasApiServer(responding);
    List<CompletableFuture<Probe>> probes = lines.values().stream().map(this::probe).toList();
    List<Probe> probed = probes.stream().map(CompletableFuture::join).toList();
    return new Facts(
        Instant.now(),
        members,
        probed,
        hasAuth.join(),
        hasApiServer.join(),
        target.tls().identity().isPresent(),
        backups.apply(members.value().map(list -> list.getHeader().getClusterId())));
  }

  /** What the undo histories have together, after {@link #examine}. Blocks for one time-out. */
  Observation<Coverage> coverage() {
    List<GrpcChannel> serving =
        lines.values().stream()
            .filter(line -> serves(line.first().join()))
            .map(Line::channel)
            .toList();
    if (serving.isEmpty()) {
      return new Missing<>("no voter with a leader responds");
    }
    Inspector any = new Inspector(serving.get(0));
    return answer(
            inThread(() -> any.withUndo(() -> serving).coverage(Interval.all())), this::reason)
        .join();
  }

  private static boolean responds(Line line) {
    return line.first().join().id().isPresent();
  }

  private void open(Endpoint endpoint) {
    if (lines.containsKey(endpoint) || lines.size() >= ENDPOINTS_MAX) {
      return;
    }
    ChannelSettings settings = target.settings().directTo(endpoint);
    GrpcChannel channel;
    try {
      channel = GrpcChannel.open(settings);
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(String.valueOf(e.getMessage()));
    }
    if (!target.token().isEmpty()) {
      channel.useToken(target.token());
    }
    var members = call(channel, RpcMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance());
    CompletableFuture<Reading> first = reading(endpoint, channel, Optional.empty());
    // A mere learner and a member without a status have no list; the call would only be retried.
    var _ =
        first.thenAccept(reading -> {
          if (reading.status().value().isEmpty() || (reading.isLearner() && !reading.isReplica())) {
            members.complete(new Missing<>("it has no member list"));
          }
        });
    var certificates = answer(inThread(() -> certificates(endpoint)), this::reason);
    lines.put(endpoint, new Line(endpoint, channel, first, members, certificates));
  }

  private List<Certificate> certificates(Endpoint endpoint) throws IOException {
    return MemberPage.certificates(target.tls(), endpoint).stream()
        .map(shown ->
            new Certificate(
                shown.getSubjectX500Principal().getName(), shown.getNotAfter().toInstant()))
        .toList();
  }

  /** The list of the first endpoint that has a leader, since that of another may be outdated. */
  private Observation<MemberListResponse> members() {
    return lines.values().stream()
        .filter(line -> line.members().join().value().isPresent())
        .min(Comparator.comparing(line -> !line.first().join().hasLeader()))
        .map(line -> line.members().join())
        .orElse(new Missing<>("no endpoint has returned it"));
  }

  /** Reads an endpoint. A status that was not available at an earlier reading is not awaited. */
  private CompletableFuture<Reading> reading(
      Endpoint endpoint, GrpcChannel channel, Optional<Reading> earlier) {
    CompletableFuture<Observation<StatusResponse>> status =
        earlier
            .map(Reading::status)
            .filter(before -> before.value().isEmpty())
            .map(CompletableFuture::completedFuture)
            .orElseGet(() -> call(channel, RpcMethods.STATUS, StatusRequest.getDefaultInstance()));
    CompletableFuture<Observation<Scrape>> scrape =
        answer(
            inThread(() -> scrape(endpoint)),
            failure -> {
              // The channel would dial again and again until its time-out.
              if (failure instanceof ConnectException || failure instanceof UnknownHostException) {
                status.complete(new Missing<>(reason(failure)));
              }
              return reason(failure);
            });
    return status.thenCombine(scrape, Reading::new);
  }

  private Scrape scrape(Endpoint endpoint) throws IOException {
    long sent = System.currentTimeMillis();
    MemberPage page = MemberPage.fetch(target.tls(), endpoint, "/metrics");
    long received = System.currentTimeMillis();
    return new Scrape(
        page.text(), new MemberMetrics(page.text()), sent, received, page.dateMillis());
  }

  private CompletableFuture<Probe> probe(Line line) {
    Reading first = line.first().join();
    List<Certificate> certificates = line.certificates().join().value().orElse(List.of());
    if (!responds(line)) {
      return CompletableFuture.completedFuture(
          new Probe(line.endpoint(), first, first, Optional.empty(), certificates, Map.of()));
    }
    CompletableFuture<Reading> last = reading(line.endpoint(), line.channel(), Optional.of(first));
    CompletableFuture<Optional<String>> read = readFailure(line, first);
    Map<String, CompletableFuture<Observation<String>>> asked = new LinkedHashMap<>();
    for (String path : List.of(Probe.FLEET, Probe.VARS)) {
      var page = inThread(() -> MemberPage.read(target.tls(), line.endpoint(), path));
      asked.put(path, answer(page, this::reason));
    }
    List<CompletableFuture<?>> all = new ArrayList<>(asked.values());
    all.addAll(List.of(last, read));
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          Map<String, String> pages = new LinkedHashMap<>();
          asked.forEach((path, page) -> page.join().value().ifPresent(t -> pages.put(path, t)));
          return new Probe(line.endpoint(), first, last.join(), read.join(), certificates, pages);
        });
  }

  /** A member checks the permission only after the leader has confirmed the read. */
  private CompletableFuture<Optional<String>> readFailure(Line line, Reading first) {
    if (!serves(first)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return call(line.channel(), RpcMethods.RANGE, READ)
        .thenApply(
            read -> Optional.of(read).filter(Missing.class::isInstance).map(Observation::reason));
  }

  private static boolean serves(Reading reading) {
    return reading.hasLeader() && !reading.isLearner() && !reading.isQuarantined();
  }

  private CompletableFuture<Boolean> hasApiServer(List<Line> responding) {
    return responding.stream()
        .filter(line -> serves(line.first().join()))
        .findFirst()
        .map(line ->
            exists(line, COMPACTIONS).thenCombine(exists(line, API_SERVERS), Boolean::logicalOr))
        .orElse(CompletableFuture.completedFuture(false));
  }

  private CompletableFuture<Boolean> exists(Line line, RangeRequest keys) {
    return call(line.channel(), RpcMethods.RANGE, keys)
        .thenApply(read -> read.value().filter(found -> found.getCount() > 0).isPresent());
  }

  /** Asks only one member, since etcd writes this question to its log. */
  private CompletableFuture<Observation<Boolean>> hasAuth(List<Line> responding) {
    if (lines.values().stream().anyMatch(l -> l.first().join().status() instanceof Denied<?>)) {
      return CompletableFuture.completedFuture(new Known<>(true));
    }
    Optional<Line> asked =
        responding.stream()
            .filter(line -> serves(line.first().join()))
            .min(Comparator.comparing(line -> !line.first().join().isLeader()));
    if (asked.isEmpty()) {
      return CompletableFuture.completedFuture(new Missing<>("no voter with a leader responds"));
    }
    return call(
            asked.get().channel(), RpcMethods.AUTH_STATUS, AuthStatusRequest.getDefaultInstance())
        .thenApply(status ->
            status instanceof Missing<?>
                ? new Missing<>(status.reason())
                : new Known<>(status.value().map(known -> known.getEnabled()).orElse(true)));
  }

  private <Q extends MessageLite, A extends MessageLite> CompletableFuture<Observation<A>> call(
      GrpcChannel channel, RpcMethod<Q, A> method, Q request) {
    return answer(
        channel.call(method.with(Idempotency.ANY_ENDPOINT), request, response -> response),
        failure ->
            failure instanceof ClientException.Refused
                ? reason(failure)
                : withoutEndpoint(channel.describeFailures(), reason(failure)));
  }

  /** What a channel knows of its only endpoint, such as the fault of a certificate. */
  private static String withoutEndpoint(String described, String otherwise) {
    String why = described.substring(described.indexOf(": ") + 1).strip();
    return why.startsWith("connected, but") || why.endsWith(" yet") ? otherwise : why;
  }

  private String reason(Throwable failure) {
    if (failure instanceof TimeoutException || failure instanceof SocketTimeoutException) {
      return "no response within " + Cells.millis(timeout().toMillis());
    }
    return failure instanceof UnknownHostException
        ? "no such host"
        : String.valueOf(failure.getMessage());
  }

  private Duration timeout() {
    return target.settings().timeouts().call();
  }

  /** Ends a question with the time-out, and never fails. */
  private <T> CompletableFuture<Observation<T>> answer(
      CompletableFuture<T> question, Function<Throwable, String> reason) {
    CompletableFuture<Observation<T>> answer = new CompletableFuture<>();
    var _ =
        question
            .orTimeout(timeout().toMillis(), TimeUnit.MILLISECONDS)
            .whenComplete((value, thrown) -> {
              Throwable failure = thrown == null ? null : Failures.unwrap(thrown);
              if (failure == null) {
                answer.complete(new Known<>(value));
              } else {
                String why = reason.apply(failure);
                answer.complete(isDenial(failure) ? new Denied<>(why) : new Missing<>(why));
              }
            });
    return answer;
  }

  /** A wrong password and a missing user are invalid arguments to etcd. */
  private static boolean isDenial(Throwable failure) {
    return failure instanceof ClientException.Refused refused
        && List.of(Code.INVALID_ARGUMENT, Code.UNAUTHENTICATED, Code.PERMISSION_DENIED)
            .contains(refused.code());
  }

  /** Runs blocking work. A thread that outlasts its question ends with that of its socket. */
  private static <T> CompletableFuture<T> inThread(Callable<T> work) {
    return Daemons.call("doctor", work);
  }

  @Override
  public void close() {
    lines.values().forEach(line -> line.channel().close());
  }
}
