package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages were recorded from etcd 3.7.3. */
class CommandLineTest {

  private static FlagValues parse(String... args) throws ConfigException {
    return CommandLine.parse(List.of(args)).values();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--foo | flag provided but not defined: -foo",
        "-foo=1 | flag provided but not defined: -foo",
        "--name | flag needs an argument: -name",
        "--snapshot-count=x | invalid value \"x\" for flag -snapshot-count: parse error",
        "--snapshot-count=-1 | invalid value \"-1\" for flag -snapshot-count: parse error",
        "--quota-backend-bytes=1.5"
            + " | invalid value \"1.5\" for flag -quota-backend-bytes: parse error",
        "--strict-reconfig-check=maybe"
            + " | invalid boolean value \"maybe\" for -strict-reconfig-check: parse error",
        "--watch-progress-notify-interval=5"
            + " | invalid value \"5\" for flag -watch-progress-notify-interval: parse error",
        "--initial-cluster-state=zz"
            + " | invalid value \"zz\" for flag -initial-cluster-state: invalid value",
        "--listen-client-urls=foo | invalid value \"foo\" for flag -listen-client-urls:"
            + " URL scheme must be http, https, unix, or unixs: foo",
        "--listen-peer-urls=http://127.0.0.1 | invalid value \"http://127.0.0.1\" for flag"
            + " -listen-peer-urls: URL address does not have the form \"host:port\":"
            + " http://127.0.0.1",
        "--listen-peer-urls=http://127.0.0.1:1/x | invalid value \"http://127.0.0.1:1/x\" for flag"
            + " -listen-peer-urls: URL must not contain a path: http://127.0.0.1:1/x",
        "--listen-peer-urls=http://[::1 | invalid value \"http://[::1\" for flag"
            + " -listen-peer-urls: parse \"http://[::1\": missing ']' in host",
        "--listen-peer-urls=http://127.0.0.1:a | invalid value \"http://127.0.0.1:a\" for flag"
            + " -listen-peer-urls: parse \"http://127.0.0.1:a\": invalid port \":a\" after host",
        "--listen-client-urls=127.0.0.1:1 | invalid value \"127.0.0.1:1\" for flag"
            + " -listen-client-urls: parse \"127.0.0.1:1\":"
            + " first path segment in URL cannot contain colon",
        "--listen-client-urls=http://127.0.0.1:1, | invalid value \"http://127.0.0.1:1,\" for flag"
            + " -listen-client-urls: URL scheme must be http, https, unix, or unixs:",
        "--heartbeat-interval=1.5"
            + " | invalid value \"1.5\" for flag -heartbeat-interval: parse error",
        "--heartbeat-interval=18446744073709551616 | invalid value \"18446744073709551616\""
            + " for flag -heartbeat-interval: value out of range",
        "--election-timeout=1s" + " | invalid value \"1s\" for flag -election-timeout: parse error",
        "--election-timeout=-1" + " | invalid value \"-1\" for flag -election-timeout: parse error",
        "--pre-vote=x | invalid boolean value \"x\" for -pre-vote: parse error",
        "--initial-election-tick-advance=2"
            + " | invalid boolean value \"2\" for -initial-election-tick-advance: parse error",
        "--=x | bad flag syntax: --=x",
        "---x | bad flag syntax: ---x",
        "--version=x | invalid boolean value \"x\" for -version: parse error"
      })
  void refusesMalformedFlagsInTheWordsOfEtcd(String arg, String message) {
    assertThatThrownBy(() -> parse(arg))
        .isInstanceOfSatisfying(
            ConfigException.class,
            e -> {
              assertThat(e.getMessage().strip()).isEqualTo(message);
              assertThat(e.kind().exitCode()).isEqualTo(2);
            });
  }

  @Test
  void readsBothFormsAndOneDashOrTwo() throws Exception {
    FlagValues values = parse("--name", "a", "-snapshot-count=5", "-max-txn-ops", "6");
    assertThat(values.text(Flag.NAME)).isEqualTo("a");
    assertThat(values.number(Flag.SNAPSHOT_COUNT)).isEqualTo(5);
    assertThat(values.number(Flag.MAX_TXN_OPS)).isEqualTo(6);
  }

  @Test
  void lastOfRepeatedFlagsWins() throws Exception {
    assertThat(parse("--name=a", "--name=b", "--name", "c").text(Flag.NAME)).isEqualTo("c");
  }

  @Test
  void bareBooleanDoesNotTakeTheNextWord() {
    assertThatThrownBy(() -> CommandLine.parse(List.of("--version", "false")))
        .hasMessage("\"false\" is not a valid flag");
  }

  @ParameterizedTest
  @CsvSource({"bar,bar", "-- bar,bar", "-,-", "--name a b,b"})
  void refusesPositionalArguments(String args, String word) throws Exception {
    assertThatThrownBy(() -> CommandLine.parse(Arrays.asList(args.split(" "))))
        .hasMessage("\"" + word + "\" is not a valid flag");
  }

  @Test
  void helpStopsReading() throws Exception {
    assertThat(CommandLine.parse(List.of("--name=a", "-h", "--foo")).isHelp()).isTrue();
    assertThat(CommandLine.parse(List.of("--help")).isHelp()).isTrue();
  }

  @Test
  void hasTheDefaultsOfEtcd() throws Exception {
    FlagValues values = parse();
    assertThat(values.text(Flag.NAME)).isEqualTo("default");
    assertThat(values.text(Flag.LISTEN_CLIENT_URLS)).isEqualTo("http://localhost:2379");
    assertThat(values.text(Flag.INITIAL_ADVERTISE_PEER_URLS)).isEqualTo("http://localhost:2380");
    assertThat(values.text(Flag.INITIAL_CLUSTER_TOKEN)).isEqualTo("etcd-cluster");
    assertThat(values.number(Flag.HEARTBEAT_INTERVAL)).isEqualTo(100);
    assertThat(values.number(Flag.ELECTION_TIMEOUT)).isEqualTo(1_000);
    assertThat(values.duration(Flag.GRPC_KEEPALIVE_MIN_TIME)).hasSeconds(5);
    assertThat(values.duration(Flag.GRPC_KEEPALIVE_INTERVAL)).hasHours(2);
    assertThat(values.duration(Flag.GRPC_KEEPALIVE_TIMEOUT)).hasSeconds(20);
    assertThat(values.isTrue(Flag.PRE_VOTE)).isTrue();
    assertThat(values.isTrue(Flag.STRICT_RECONFIG_CHECK)).isTrue();
    assertThat(values.isTrue(Flag.INITIAL_ELECTION_TICK_ADVANCE)).isTrue();
    assertThat(values.number(Flag.SNAPSHOT_COUNT)).isEqualTo(10_000);
    assertThat(values.number(Flag.QUOTA_BACKEND_BYTES)).isZero();
    assertThat(values.number(Flag.MAX_TXN_OPS)).isEqualTo(128);
    assertThat(values.number(Flag.MAX_REQUEST_BYTES)).isEqualTo(1_572_864);
    assertThat(values.text(Flag.AUTO_COMPACTION_MODE)).isEqualTo("periodic");
    assertThat(values.text(Flag.AUTO_COMPACTION_RETENTION)).isEqualTo("0");
    assertThat(values.text(Flag.LOG_LEVEL)).isEqualTo("info");
    assertThat(values.text(Flag.LOG_FORMAT)).isEqualTo("json");
  }
}
