package io.quorate.server.bootstrap.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.net.discovery.StubKubernetes;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.ProgramRunner.Result;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns the spec of a pod into a command line, as the kubelet and the image do. Mounts become
 * folders, the ports 2379 to 2382 free ones, and 0.0.0.0 the loopback address of the pod.
 *
 * @param hosts the file that replaces DNS
 */
record Containers(Path folder, Path hosts) {
  private static final int FIRST_PORT = 2379;
  private static final List<Integer> PORTS = freePorts();
  private static final Pattern PORT = Pattern.compile("(?<=[:=])23(79|8[012])\\b");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");
  private static final Path BIN = Path.of("bin").toAbsolutePath();

  private static List<Integer> freePorts() {
    try {
      return FreePorts.find(4);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static int port(int inContainer) {
    return PORTS.get(inContainer - FIRST_PORT);
  }

  /** A flag or a variable of a container, for the process at {@code address}. */
  static String located(String text, String address) {
    return PORT.matcher(text.replace("0.0.0.0", address))
        .replaceAll(found -> String.valueOf(port(Integer.parseInt(found.group()))));
  }

  static String readinessUrl(Node pod, String address) {
    Node get = container(pod).at("readinessProbe", "httpGet");
    Node port = container(pod).at("ports").item("name", get.at("port").text());
    return "http://"
        + address
        + ":"
        + port(port.at("containerPort").number())
        + get.at("path").text();
  }

  static Node container(Node pod) {
    return pod.at("containers").items().get(0);
  }

  /** Creates the secrets that are missing; the API server keeps the others, see ChartIT. */
  void createSecrets(List<Node> objects) {
    for (Node secret : Node.all(objects, "Secret")) {
      if (!Files.exists(secret(secret.name()))) {
        Map<String, String> data = new TreeMap<>();
        secret
            .at("data")
            .entries()
            .forEach((key, value) ->
                data.put(key, new String(Base64.getDecoder().decode(value.text()), UTF_8)));
        putSecret(secret.name(), data);
      }
    }
  }

  void putSecret(String name, Map<String, String> data) {
    try {
      for (Map.Entry<String, String> each : data.entrySet()) {
        Files.writeString(
            Files.createDirectories(secret(name)).resolve(each.getKey()), each.getValue());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path secret(String name) {
    return folder.resolve("secrets").resolve(name);
  }

  List<String> member(Node pod, String name, String address, Path volume, StubKubernetes api)
      throws IOException {
    Map<String, String> variables = variables(pod, name);
    variables.merge("QUORATE_JAVA_OPTS", String.join(" ", api.properties()), (a, b) -> a + " " + b);
    api.variables().forEach(each -> variables.put(each.split("=")[0], each.split("=")[1]));
    String claim = container(pod).at("volumeMounts").item("name", "data").at("mountPath").text();
    return line(
        pod,
        variables,
        command(pod),
        word -> located(word, address).replace(claim, volume.toString()));
  }

  /** Runs the init container of a member's pod to its end. */
  Result init(Node pod, String name, Path volume) throws IOException {
    Map<String, Object> spec =
        Map.of(
            "containers", pod.at("initContainers").value(), "volumes", pod.at("volumes").value());
    Node init = new Node(pod.path(), spec);
    String claim = container(init).at("volumeMounts").item("name", "data").at("mountPath").text();
    UnaryOperator<String> place =
        word -> located(word, "127.0.0.1").replace(claim, volume.toString());
    return Helm.execute(line(init, variables(init, name), command(init), place), folder);
  }

  /** The folder of a claim that is not a member's. */
  Path claim(String name) {
    return folder.resolve("claims").resolve(name);
  }

  /** Runs a pod to its end. */
  Result run(Node pod) throws IOException {
    return run(pod, command(pod));
  }

  /** Runs {@code quorate ctl} with the flags, variables and secrets of a pod. */
  Result ctl(Node pod, String... words) throws IOException {
    return run(pod, Stream.concat(Stream.of("quorate", "ctl"), Stream.of(words)).toList());
  }

  private Result run(Node pod, List<String> command) throws IOException {
    return Helm.execute(
        line(pod, variables(pod, "job"), command, word -> located(word, "127.0.0.1")), folder);
  }

  private static List<String> command(Node pod) {
    List<String> given = container(pod).items("command").stream().map(Node::text).toList();
    return given.isEmpty() ? List.of("quorate") : given;
  }

  private Map<String, String> variables(Node pod, String name) throws IOException {
    Map<String, String> fields =
        Map.of("metadata.name", name, "metadata.namespace", StubKubernetes.NAMESPACE);
    Map<String, String> variables = new TreeMap<>();
    for (Node variable : container(pod).items("env")) {
      String key = variable.at("name").text();
      Node from = variable.find("valueFrom");
      if (from == null) {
        variables.put(key, expanded(variable.at("value").text(), variables));
      } else if (from.find("fieldRef") != null) {
        variables.put(key, fields.get(from.at("fieldRef", "fieldPath").text()));
      } else {
        Node reference = from.at("secretKeyRef");
        Path file = secret(reference.at("name").text()).resolve(reference.at("key").text());
        if (Files.exists(file) || reference.find("optional") == null) {
          variables.put(key, Files.readString(file));
        }
      }
    }
    return variables;
  }

  private static String expanded(String text, Map<String, String> variables) {
    return REFERENCE
        .matcher(text)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                found.group(1) == null
                    ? "$"
                    : variables.getOrDefault(found.group(1), found.group())));
  }

  private List<String> line(
      Node pod, Map<String, String> variables, List<String> command, UnaryOperator<String> place) {
    variables.merge("QUORATE_JAVA_OPTS", javaOptions(), (a, b) -> a + " " + b);
    List<String> line = new ArrayList<>(List.of("env"));
    line.add("PATH=" + BIN + File.pathSeparator + System.getenv("PATH"));
    variables.forEach((name, value) -> line.add(name + "=" + value));
    Stream.concat(command.stream(), container(pod).items("args").stream().map(Node::text))
        .forEach(word -> line.add(mounted(pod, place.apply(expanded(word, variables)))));
    return line;
  }

  /** The options of the JVM in a container. */
  String javaOptions() {
    return "-Djdk.net.hosts.file="
        + hosts
        + " "
        + System.getenv().getOrDefault("QUORATE_JAVA_OPTS", "");
  }

  private String mounted(Node pod, String word) {
    String result = word;
    for (Node mount : container(pod).items("volumeMounts")) {
      String path = mount.at("mountPath").text();
      for (Node volume : pod.items("volumes")) {
        if (!volume.at("name").text().equals(mount.at("name").text())) {
          continue;
        }
        if (volume.find("secret") != null) {
          result =
              result.replace(path, secret(volume.at("secret", "secretName").text()).toString());
        } else if (volume.find("persistentVolumeClaim") != null) {
          String name = volume.at("persistentVolumeClaim", "claimName").text();
          result = result.replace(path, claim(name).toString());
        }
      }
    }
    return result;
  }
}
