package io.quorate.server.bootstrap.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code compose.yaml} without a container engine. */
@Tag("kubernetes")
class ComposeIT {
  @TempDir Path folder;

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process each : processes) {
      each.destroyForcibly().waitFor();
    }
  }

  @Test
  void composeAcceptsTheFileAndPublishesOnlyOnLoopback() {
    Node file =
        Helm.objects(new Helm(folder).run("docker-compose", "-f", "compose.yaml", "config")).get(0);
    assertThat(file.at("services").entries().values())
        .flatMap(service -> service.at("ports").items())
        .map(port -> port.at("host_ip").text())
        .containsExactly("127.0.0.1", "127.0.0.1", "127.0.0.1");
  }

  @Test
  void itsCommandsFormOneClusterOnTheVolumes() throws IOException {
    Map<String, Node> services =
        Node.documents(Path.of("compose.yaml")).get(0).at("services").entries();
    Map<String, String> addresses = new TreeMap<>();
    services.keySet().forEach(name -> addresses.put(name, "127.0.9." + (1 + addresses.size())));
    Files.write(
        folder.resolve("hosts"),
        services.keySet().stream().map(name -> addresses.get(name) + " " + name).toList());
    List<String> published = new ArrayList<>();
    for (String name : services.keySet()) {
      start(services.get(name), addresses.get(name));
      published.add(
          "http://" + services.get(name).items("ports").get(0).text().replace(":2379", ""));
    }
    for (String address : addresses.values()) {
      try (Client client =
          Client.at(Containers.located("http://0.0.0.0:2379", address))
              .withoutMemberSync()
              .open()) {
        Awaitility.await("all members at " + address)
            .atMost(Helm.WITHIN)
            .ignoreExceptions()
            .untilAsserted(() ->
                assertThat(client.cluster().members().toCompletableFuture().join())
                    .flatMap(Cluster.Member::clientUrls)
                    .map(String::valueOf)
                    .containsExactlyInAnyOrderElementsOf(published));
      }
    }
    services
        .keySet()
        .forEach(name -> assertThat(folder.resolve(name + "/data")).isNotEmptyDirectory());
  }

  private void start(Node service, String address) throws IOException {
    String[] volume = service.items("volumes").get(0).text().split(":");
    UnaryOperator<String> place =
        text ->
            Containers.located(text, address)
                .replace(volume[1], folder.resolve(volume[0]).toString());
    List<String> line = new ArrayList<>(List.of("bin/quorate"));
    service.items("command").forEach(word -> line.add(place.apply(word.text())));
    ProcessBuilder builder = new ProcessBuilder(line);
    Map<String, String> variables = builder.environment();
    service
        .at("environment")
        .entries()
        .forEach((key, value) -> variables.put(key, place.apply(value.text())));
    variables.put(
        "QUORATE_JAVA_OPTS", new Containers(folder, folder.resolve("hosts")).javaOptions());
    processes.add(
        builder
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve(address + ".log").toFile())
            .start());
  }
}
