package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Lets many clients be idle, and prints what the member needs for them: first watches on many
 * streams, then connections that have made one call, without and with TLS. Afterwards every watch
 * must get its events once, and every connection an answer. With {@code QUORATE_PEERS} it does the
 * same with etcd. {@code bench/many} runs it.
 */
public final class ManyClientsBenchmark {
  private static final int CALLS_MAX = 64;
  private static final int WRITTEN_KEYS = 1000;
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final Duration WITHIN = Duration.ofMinutes(20);
  private static final ByteString SHARED = ByteString.copyFromUtf8("/registry/shared");
  private static final Pattern HEAP_IN_USE = Pattern.compile("heap.* used (\\d+)K");

  /**
   * How much there is of everything.
   *
   * @param connections the connections of the watches
   * @param streams the watch streams on all connections
   * @param watches the watches on all streams; the first of each stream is one of the same key
   * @param idle the connections that make one call
   * @param rest how long nothing happens before memory is measured
   */
  private record Load(int connections, int streams, int watches, int idle, Duration rest) {}

  private final String label;
  private final Load load;
  private final ServerProcess server;
  private final List<EtcdClient> clients = new ArrayList<>();

  private ManyClientsBenchmark(String label, Load load, ServerProcess server) {
    this.label = label;
    this.load = load;
    this.server = server;
  }

  /**
   * Runs all steps.
   *
   * @param args the numbers of connections, streams, watches and idle connections, the seconds of
   *     rest, and a new folder for the data directories
   */
  public static void main(String[] args) throws Exception {
    Load load =
        new Load(
            Integer.parseInt(args[0]),
            Integer.parseInt(args[1]),
            Integer.parseInt(args[2]),
            Integer.parseInt(args[3]),
            Duration.ofSeconds(Long.parseLong(args[4])));
    Path folder = Files.createDirectories(Path.of(args[5]));
    run("ours", Servers.underTest(), folder, load);
    if (Servers.etcd().isPresent()) {
      run("etcd", Servers.etcd().get(), folder, load);
    } else {
      Servers.printSkipped("the same with etcd", "QUORATE_PEERS is not set");
    }
  }

  private interface Step {
    void run(ManyClientsBenchmark benchmark) throws Exception;
  }

  private static void run(String label, List<String> command, Path folder, Load load)
      throws Exception {
    Path own = Files.createDirectory(folder.resolve(label));
    with(label, command, own.resolve("watches"), load, List.of(), ManyClientsBenchmark::watch);
    with(label, command, own.resolve("plain"), load, List.of(), ManyClientsBenchmark::connect);
    with(
        label,
        command,
        own.resolve("tls"),
        load,
        List.of("--auto-tls"),
        ManyClientsBenchmark::connect);
  }

  /** Runs a step with a new member. */
  private static void with(
      String label, List<String> command, Path folder, Load load, List<String> flags, Step step)
      throws Exception {
    ServerProcess server =
        ServerProcess.start(command, Files.createDirectory(folder), List.copyOf(flags));
    ManyClientsBenchmark benchmark = new ManyClientsBenchmark(label, load, server);
    try {
      step.run(benchmark);
    } finally {
      benchmark.clients.forEach(EtcdClient::close);
      server.close();
    }
  }

  // ---- watches

  /** A watch stream that counts what it gets. */
  private static final class Stream extends ClientCall.Listener<WatchResponse> {
    private final Map<ByteString, Integer> events = new HashMap<>();
    private int created;
    private @Nullable Status end;

    @Override
    public synchronized void onMessage(WatchResponse response) {
      created += response.getCreated() && !response.getCanceled() ? 1 : 0;
      for (Event event : response.getEventsList()) {
        events.merge(event.getKv().getKey(), 1, Integer::sum);
      }
    }

    @Override
    public synchronized void onClose(Status status, Metadata trailers) {
      end = status;
    }

    synchronized int created() {
      if (end != null) {
        throw end.asRuntimeException();
      }
      return created;
    }

    synchronized Map<ByteString, Integer> events() {
      return Map.copyOf(events);
    }
  }

  private void watch() throws Exception {
    String what = load.watches + " watches";
    for (int i = 0; i < load.connections; i++) {
      clients.add(new EtcdClient(server.endpoint()));
    }
    double cpu = server.cpuSeconds();
    long begin = System.nanoTime();
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < load.streams; i++) {
      Stream stream = new Stream();
      streams.add(stream);
      ClientCall<WatchRequest, WatchResponse> call =
          clients.get(i % load.connections).open(EtcdClient.WATCH, stream);
      call.request(Integer.MAX_VALUE);
      call.sendMessage(watchOf(SHARED));
      for (int key = load.streams + i; key < load.watches; key += load.streams) {
        call.sendMessage(watchOf(key(key)));
      }
    }
    await(() -> streams.stream().mapToInt(Stream::created).sum() == load.watches);
    print(what + ", s", (System.nanoTime() - begin) / 1e9);
    print(what + ", CPU s", server.cpuSeconds() - cpu);
    rest(what);
    write(streams);
  }

  private static WatchRequest watchOf(ByteString key) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
        .build();
  }

  private static ByteString key(int i) {
    return ByteString.copyFromUtf8(
        String.format(Locale.ROOT, "/registry/things/object-%08x", i * 0x9E3779B1));
  }

  /**
   * Writes some keys that one stream watches each, and one that all of them watch. A second event
   * of that one shows that everything before it has arrived.
   */
  private void write(List<Stream> streams) {
    List<Map<ByteString, Integer>> expected = new ArrayList<>();
    streams.forEach(stream -> expected.add(new HashMap<>(Map.of(SHARED, 2))));
    long begin = System.nanoTime();
    put(SHARED);
    int step = Math.max(1, (load.watches - load.streams) / WRITTEN_KEYS);
    int written = 0;
    for (int key = load.streams; key < load.watches; key += step) {
      put(key(key));
      expected.get(key % load.streams).put(key(key), 1);
      written++;
    }
    put(SHARED);
    await(() -> streams.stream().allMatch(stream -> stream.events().getOrDefault(SHARED, 0) >= 2));
    await(
        () ->
            streams.stream().mapToInt(stream -> stream.events().size()).sum()
                >= streams.size() + expected.stream().mapToInt(each -> each.size() - 1).sum());
    print("events arrive, s", (System.nanoTime() - begin) / 1e9);
    List<Map<ByteString, Integer>> got = streams.stream().map(Stream::events).toList();
    if (!got.equals(expected)) {
      throw new IllegalStateException("a stream got other events than those of its keys");
    }
    print("events", 2.0 * streams.size() + written);
  }

  private void put(ByteString key) {
    clients.get(0).call(EtcdClient.PUT, PutRequest.newBuilder().setKey(key).setValue(key).build());
  }

  // ---- connections

  private void connect() throws Exception {
    boolean isTls = server.clientUrl().startsWith("https");
    String what = load.idle + (isTls ? " connections with TLS" : " connections");
    double cpu = server.cpuSeconds();
    long begin = System.nanoTime();
    for (int i = 0; i < load.idle; i++) {
      clients.add(isTls ? new EtcdClient(tlsChannel()) : new EtcdClient(server.endpoint()));
    }
    get();
    print(what + ", s", (System.nanoTime() - begin) / 1e9);
    print(what + ", CPU s", server.cpuSeconds() - cpu);
    rest(what);
    get();
  }

  /** With the JDK's TLS, since BoringSSL does not accept the curve of etcd's own certificates. */
  private ManagedChannel tlsChannel() throws IOException {
    Path certificate = server.dataDir().resolve("fixtures/client/cert.pem");
    SslContextBuilder tls = SslContextBuilder.forClient().trustManager(certificate.toFile());
    return NettyChannelBuilder.forTarget(server.endpoint())
        .sslContext(GrpcSslContexts.configure(tls, SslProvider.JDK).build())
        .disableRetry()
        .build();
  }

  /** Reads a key over each connection. */
  private void get() throws InterruptedException {
    RangeRequest get = RangeRequest.newBuilder().setKey(SHARED).build();
    Semaphore permits = new Semaphore(CALLS_MAX);
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (EtcdClient client : clients) {
      permits.acquire();
      answers.add(
          client.start(EtcdClient.RANGE, get).whenComplete((done, failure) -> permits.release()));
    }
    CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)).join();
  }

  // ---- the member

  /** Waits, and prints what the idle member needs. */
  private void rest(String what) throws Exception {
    pause(load.rest);
    double cpu = server.cpuSeconds();
    pause(IDLE);
    print(what + ", idle CPU s", server.cpuSeconds() - cpu);
    print(what + ", memory MiB", server.anonymousBytes() / (double) (1 << 20));
    if (label.equals("ours")) {
      var unused = jcmd("GC.run");
      print(what + ", heap MiB", number(HEAP_IN_USE, jcmd("GC.heap_info")) / 1024);
    }
  }

  private static double number(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    if (!matcher.find()) {
      throw new IllegalStateException("no " + pattern + " in " + text);
    }
    return Long.parseLong(matcher.group(1));
  }

  private String jcmd(String command) throws IOException {
    Path program = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Process process =
        new ProcessBuilder(program.toString(), Long.toString(server.pid()), command)
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void pause(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    await(() -> System.nanoTime() >= end);
  }

  private static void await(BooleanSupplier condition) {
    Awaitility.await().atMost(WITHIN).until(condition::getAsBoolean);
  }

  private void print(String what, double figure) {
    System.out.printf(Locale.ROOT, "%-5s %-44s %10.2f%n", label, what, figure);
  }
}
