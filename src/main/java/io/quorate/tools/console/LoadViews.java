package io.quorate.tools.console;

import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.own.LoadTable;
import io.quorate.proto.own.PrefixUsage;
import io.quorate.proto.own.ResourceFlood;
import io.quorate.proto.own.SlowCall;
import io.quorate.proto.own.TopRequest;
import io.quorate.proto.own.TopResponse;
import io.quorate.proto.own.UsageRequest;
import io.quorate.proto.own.UsageResponse;
import io.quorate.tools.console.Failure.Code;
import io.quorate.tools.console.Sample.MemberSample;
import io.quorate.tools.console.Sample.Up;
import io.quorate.tools.inspect.LoadSum;
import io.quorate.tools.inspect.LoadSum.Rate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What fills the store, and who loads it. Each member knows only its own. */
final class LoadViews {
  private static final int GROUPS = 50;
  private static final int GROUPS_MAX = 1_000;
  private static final int DEPTH_MAX = 64;
  private static final long USAGE_AGE_MILLIS_MAX = 60_000;
  private static final int TOP_ROWS = 20;
  private static final int TOP_ROWS_MAX = 100;

  private final Monitor monitor;
  private final Workers workers;

  LoadViews(Monitor monitor, Workers workers) {
    this.monitor = monitor;
    this.workers = workers;
  }

  Json usage(Cluster cluster, Request request) {
    UsageRequest asked =
        UsageRequest.newBuilder()
            .setPrefix(request.bytes("prefix"))
            .setSeparator(request.bytes("separator"))
            .setDepth((int) Math.min(DEPTH_MAX, request.integer("depth", 1)))
            .setLimit(request.limit(GROUPS, GROUPS_MAX))
            .setMaxAgeMillis(request.isSet("fresh") ? 0 : USAGE_AGE_MILLIS_MAX)
            .build();
    return scan(cluster, monitor.latest(), asked);
  }

  /** Asks the members in a fixed order, so that the same one can reuse its last scan. */
  private static Json scan(Cluster cluster, Sample sample, UsageRequest asked) {
    List<Failure> failures = new ArrayList<>();
    for (MemberSample seen : sample.members()) {
      try {
        BlockingChannel member = link(cluster, sample, seen).within(Cluster.LONG_CALL_MAX);
        return usage(member.call(RpcMethods.USAGE, asked));
      } catch (Failure e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        failures.add(e);
      }
    }
    throw mostSpecific(sample, failures);
  }

  private static BlockingChannel link(Cluster cluster, Sample sample, MemberSample seen) {
    Up up = Monitor.member(sample, seen.member().getID());
    if (up.member().getIsLearner()) {
      throw new Failure(Code.UNAVAILABLE, "a learner serves no clients");
    }
    return cluster.at(up.endpoint());
  }

  /** The refusal of one member says more than the silence of another. */
  private static Failure mostSpecific(Sample sample, List<Failure> failures) {
    Failure failure =
        failures.stream()
            .min(
                Comparator.comparing(Failure::code, Comparator.comparing(Code.UNAVAILABLE::equals)))
            .or(sample::problem)
            .orElse(new Failure(Code.UNAVAILABLE, "no member is known"));
    return failure.code() == Code.UNSUPPORTED
        ? new Failure(Code.UNSUPPORTED, "the members are etcd")
        : failure;
  }

  private static Json usage(UsageResponse usage) {
    Json json = new Json();
    if (usage.hasFlood()) {
      json.object("flood", flood(usage.getFlood()));
    }
    return json.integer("revision", usage.getHeader().getRevision())
        .id("member", usage.getHeader().getMemberId())
        .object("total", group(usage.getTotal()))
        .objects("prefixes", usage.getPrefixesList().stream().map(LoadViews::group).toList())
        .object("other", group(usage.getOther()))
        .objects("largest", usage.getLargestList().stream().map(Json::of).toList())
        .integer("ageMillis", usage.getAgeMillis())
        .integer("scanMillis", usage.getScanMillis());
  }

  private static Json flood(ResourceFlood flood) {
    return new Json()
        .label("resource", flood.getResource())
        .integer("size", flood.getSizeBytes())
        .flag("closed", flood.getClosed())
        .integer("closesInSeconds", flood.getClosesInSeconds());
  }

  private static Json group(PrefixUsage group) {
    return new Json()
        .bytes("prefix", group.getPrefix())
        .integer("keys", group.getKeys())
        .integer("liveBytes", group.getLiveBytes())
        .integer("historyBytes", group.getHistoryBytes());
  }

  /** The sum over all members that respond. */
  Json top(Cluster cluster, Request request) {
    int limit = request.limit(TOP_ROWS, TOP_ROWS_MAX);
    // A row may be small on each member, and large in the sum.
    TopRequest asked = TopRequest.newBuilder().setLimit(TOP_ROWS_MAX).build();
    Sample sample = monitor.latest();
    List<TopResponse> tops = new ArrayList<>();
    List<Map.Entry<String, SlowCall>> slow = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    List<Json> members = new ArrayList<>();
    Function<MemberSample, TopResponse> ask =
        seen -> link(cluster, sample, seen).call(RpcMethods.TOP, asked);
    for (var result : workers.ask(sample.members(), ask)) {
      String name = result.subject().member().getName();
      Json member = new Json().id("id", result.subject().member().getID()).label("name", name);
      members.add(member);
      try {
        TopResponse top = result.get();
        tops.add(top);
        top.getSlowCallsList().forEach(call -> slow.add(Map.entry(name, call)));
      } catch (Failure e) {
        failures.add(e);
        member.label("reason", e.text());
      }
    }
    if (tops.isEmpty()) {
      throw mostSpecific(sample, failures);
    }
    slow.sort(Comparator.comparingLong(call -> -call.getValue().getStartUnixMillis()));
    return new Json()
        .integer(
            "windowMillis", tops.stream().mapToLong(TopResponse::getWindowMillis).max().orElse(0))
        .objects("members", members)
        .object("prefixes", sum(tops, TopResponse::getPrefixes, limit))
        .object("users", sum(tops, TopResponse::getUsers, limit))
        .object("hosts", sum(tops, TopResponse::getHosts, limit))
        .object("methods", sum(tops, TopResponse::getMethods, limit))
        .objects(
            "slowCalls",
            slow.stream().limit(limit).map(call -> slow(call.getKey(), call.getValue())).toList());
  }

  private static Json sum(List<TopResponse> tops, Function<TopResponse, LoadTable> of, int limit) {
    LoadSum sum = LoadSum.of(tops, of, limit);
    return new Json()
        .objects("rows", sum.rows().stream().map(LoadViews::rate).toList())
        .object("other", rate(sum.other()));
  }

  private static Json rate(Rate rate) {
    return new Json()
        .bytes("name", rate.name())
        .number("weight", rate.weight())
        .number("calls", rate.calls())
        .number("writes", rate.writes())
        .number("requestBytes", rate.received())
        .number("responseBytes", rate.sent());
  }

  private static Json slow(String member, SlowCall call) {
    return new Json()
        .label("member", member)
        .integer("time", call.getStartUnixMillis())
        .integer("durationMicros", call.getDurationMicros())
        .label("method", call.getMethod())
        .bytes("key", call.getKey())
        .bytes("rangeEnd", call.getRangeEnd())
        .label("user", call.getUser())
        .label("host", call.getHost())
        .label("stage", call.getStage())
        .integer("stageMicros", call.getStageMicros())
        .integer("requestBytes", call.getRequestBytes())
        .integer("responseBytes", call.getResponseBytes())
        .label("status", call.getStatus());
  }
}
