package io.quorate.server.bootstrap.kubernetes;

import io.quorate.net.discovery.StubKubernetes;
import io.quorate.platform.files.FileTrees;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the controller of a StatefulSet with parallel pod management, and the kubelet. Pods are
 * processes with the flags of {@code k8s/base}, or as the chart renders them. Each keeps its name
 * and volume, but has a new peer address after each start. The kubelet restarts a process that
 * exits. A deleted pod gets SIGTERM and the grace period of the manifest. For one thread.
 */
final class StatefulSetSimulator implements AutoCloseable {
  static final String SET = "quorate";

  private static final String DOMAIN = "quorate-peers." + StubKubernetes.NAMESPACE + ".svc";
  private static final Duration GRACE = Duration.ofSeconds(60);
  private static final Duration BACK_OFF = Duration.ofMillis(500);
  private static final int HTTP_MILLIS_MAX = 2_000;
  private static final int ADDRESSES = 250;
  private static final int OK = 200;

  private final Path folder;
  private final List<String> command;
  private final StubKubernetes api;
  private final Path hosts;
  private final Containers containers;
  private final TreeMap<Integer, Pod> pods = new TreeMap<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private final AtomicInteger addressesGiven = new AtomicInteger();
  private volatile int replicas;
  private volatile @Nullable Node template;
  private volatile boolean exists = true;

  /** Creates a set without pods. */
  StatefulSetSimulator(Path folder, List<String> command) throws Exception {
    this.folder = folder;
    this.command = List.copyOf(command);
    this.api = new StubKubernetes(folder.resolve("kubernetes"));
    this.hosts = folder.resolve("hosts");
    this.containers = new Containers(folder, hosts);
    api.answers(
        "/apis/apps/v1/namespaces/" + StubKubernetes.NAMESPACE + "/statefulsets/quorate",
        () ->
            exists ? "{\"kind\":\"StatefulSet\",\"spec\":{\"replicas\":" + replicas + "}}" : null);
  }

  /** Applies a rendered chart, whose pods replace the built-in ones. Keeps all volumes. */
  void apply(List<Node> objects) {
    containers.createSecrets(objects);
    Node spec = Node.only(objects, "StatefulSet").at("spec");
    template = spec.at("template", "spec");
    exists = true;
    scale(spec.at("replicas").number(), false);
  }

  /** Deletes the StatefulSet and then its pods, like {@code helm uninstall}. */
  void uninstall() {
    exists = false;
    scale(0, false);
  }

  /** Runs other pods, for which the service leads to the first member. */
  Containers containers() {
    return containers;
  }

  /** Scales like {@code kubectl scale}. Deletes surplus pods together, with their volumes. */
  void scale(int size) {
    scale(size, true);
  }

  /**
   * Scales like {@code kubectl scale}.
   *
   * @param deleteVolumes whether to delete the volumes of deleted pods
   */
  void scale(int size, boolean deleteVolumes) {
    replicas = size;
    for (int i = 0; i < size; i++) {
      if (!pods.containsKey(i)) {
        create(i);
      }
    }
    List<Pod> surplus = List.copyOf(pods.tailMap(size).values());
    surplus.forEach(Pod::askToStop);
    for (Pod each : surplus) {
      each.awaitGone();
      pods.remove(each.ordinal);
      if (deleteVolumes) {
        remove(volume(each.ordinal));
      }
    }
  }

  /** Restarts pods one by one from the highest ordinal down, each after the last one is ready. */
  void restart() {
    for (int ordinal : List.copyOf(pods.descendingKeySet())) {
      delete(ordinal);
      create(ordinal);
      awaitReady(ordinal);
    }
  }

  void create(int ordinal) {
    Pod pod = new Pod(ordinal);
    pods.put(ordinal, pod);
    pod.kubelet.start();
  }

  /** Deletes a pod with a graceful shutdown. */
  void delete(int ordinal) {
    Pod pod = pods.get(ordinal);
    pod.askToStop();
    pod.awaitGone();
    pods.remove(ordinal);
  }

  /** Kills a pod with SIGKILL, as by the loss of its node. */
  void kill(int ordinal) {
    Pod pod = pods.get(ordinal);
    pod.kill();
    pods.remove(ordinal);
  }

  void loseVolume(int ordinal) {
    remove(volume(ordinal));
  }

  /** The pids of all running pods, by ordinal. */
  List<Long> pids() {
    List<Long> pids = new ArrayList<>();
    for (Pod each : pods.values()) {
      Process runs = each.process;
      if (runs != null && runs.isAlive()) {
        pids.add(runs.pid());
      }
    }
    return pids;
  }

  Path volume(int ordinal) {
    return folder.resolve("volume-" + ordinal);
  }

  String log(int ordinal) {
    try {
      return Files.exists(logFile(ordinal)) ? Files.readString(logFile(ordinal)) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path logFile(int ordinal) {
    return folder.resolve(SET + "-" + ordinal + ".log");
  }

  /** The client endpoint of a pod, which never changes. */
  static String endpoint(int ordinal) {
    return "127.0.7." + (1 + ordinal) + ":" + Containers.port(2379);
  }

  void awaitReady() {
    pods.keySet().forEach(this::awaitReady);
  }

  void awaitReady(int ordinal) {
    try {
      Awaitility.await("readiness of " + SET + "-" + ordinal).until(() -> isReady(ordinal));
    } catch (org.awaitility.core.ConditionTimeoutException e) {
      String log = log(ordinal);
      throw new AssertionError(log.substring(Math.max(0, log.length() - 4_000)), e);
    }
  }

  private boolean isReady(int ordinal) {
    Node pod = template;
    String url =
        pod == null
            ? "http://" + endpoint(ordinal) + "/readyz"
            : Containers.readinessUrl(pod, pods.get(ordinal).address);
    try {
      HttpURLConnection asked = (HttpURLConnection) URI.create(url).toURL().openConnection();
      asked.setConnectTimeout(HTTP_MILLIS_MAX);
      asked.setReadTimeout(HTTP_MILLIS_MAX);
      return asked.getResponseCode() == OK;
    } catch (IOException e) {
      return false;
    }
  }

  private static void remove(Path dir) {
    try {
      FileTrees.delete(dir);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Publishes the address of a pod to all others, as the headless service does. */
  private synchronized void publish(String pod, @Nullable String address) {
    if (address == null) {
      addresses.remove(pod);
    } else {
      addresses.put(pod, address);
    }
    StringBuilder lines = new StringBuilder("127.0.0.1 localhost\n");
    addresses.forEach(
        (name, at) -> lines.append(at).append(' ').append(name + "." + DOMAIN).append('\n'));
    if (addresses.containsKey(SET + "-0")) {
      lines.append(addresses.get(SET + "-0") + " " + SET + "\n");
    }
    try {
      Path next = Files.writeString(folder.resolve("hosts.next"), lines);
      Files.move(next, hosts, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    for (Pod each : List.copyOf(pods.values())) {
      each.kill();
    }
    api.close();
  }

  /** A pod and its kubelet. */
  private final class Pod {
    private final int ordinal;
    private final String name;
    private final Thread kubelet;
    private final CountDownLatch unwanted = new CountDownLatch(1);
    private volatile @Nullable Process process;
    private volatile String address = nextAddress();

    Pod(int ordinal) {
      this.ordinal = ordinal;
      this.name = SET + "-" + ordinal;
      this.kubelet = new Thread(this::live, "kubelet-" + name);
      kubelet.setDaemon(true);
    }

    private void live() {
      try {
        do {
          address = nextAddress();
          publish(name, address);
          Process started = start();
          process = started;
          if (unwanted.getCount() == 0) {
            started.destroy();
          }
          started.waitFor();
        } while (!unwanted.await(BACK_OFF.toMillis(), TimeUnit.MILLISECONDS));
        publish(name, null);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private String nextAddress() {
      return "127.0.8." + (1 + addressesGiven.getAndIncrement() % ADDRESSES);
    }

    private Process start() throws IOException {
      Node pod = template;
      List<String> line =
          pod == null ? builtIn() : containers.member(pod, name, address, volume(ordinal), api);
      File log = logFile(ordinal).toFile();
      return new ProcessBuilder(line)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
          .start();
    }

    private List<String> builtIn() {
      List<String> line = new ArrayList<>(List.of("env"));
      List<String> options = new ArrayList<>(api.properties());
      options.add("-Djdk.net.hosts.file=" + hosts);
      line.add("QUORATE_JAVA_OPTS=" + String.join(" ", options));
      line.addAll(api.variables());
      line.addAll(command);
      String host = name + "." + DOMAIN;
      line.addAll(
          List.of(
              "--name=" + name,
              "--data-dir=" + volume(ordinal).resolve("data"),
              "--listen-client-urls=http://" + endpoint(ordinal),
              "--advertise-client-urls=http://" + endpoint(ordinal),
              "--listen-peer-urls=http://" + address + ":" + Containers.port(2380),
              "--initial-advertise-peer-urls=http://" + host + ":" + Containers.port(2380),
              "--stateful-set=" + SET,
              "--replace-lost-member"));
      return line;
    }

    void askToStop() {
      unwanted.countDown();
      Process runs = process;
      if (runs != null) {
        runs.destroy();
      }
    }

    void awaitGone() {
      try {
        kubelet.join(GRACE.toMillis());
        if (kubelet.isAlive()) {
          kill();
          throw new AssertionError(name + " still runs after " + GRACE + "\n" + log(ordinal));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    void kill() {
      unwanted.countDown();
      Process runs = process;
      if (runs != null) {
        runs.destroyForcibly();
      }
      try {
        kubelet.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
