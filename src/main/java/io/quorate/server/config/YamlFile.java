package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.GoText;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.flags.FormerFlag;
import io.quorate.platform.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * The file of {@code --config-file}: a YAML mapping with the names of flags as keys. It replaces
 * flags and environment variables. As in etcd, unknown keys and the case of keys are ignored,
 * numbers must not be quoted, and durations are integers in nanoseconds.
 *
 * <p>etcd reads TLS settings only from their two sections. Here the names of their flags count too,
 * but only where they neither replace a key of a section nor turn a check off.
 */
final class YamlFile {
  /** The key of a mapping whose keys, and those of the mappings within, are flags of discovery. */
  private static final String DISCOVERY_CONFIG = "discovery-config";

  private static final String DISCOVERY_PREFIX = "discovery-";

  private static final String SOCKET_OPTIONS = "socket-options";

  private static final String PEER_SECURITY = "peer-transport-security";
  private static final String CLIENT_SECURITY = "client-transport-security";

  /** The keys that etcd has in these mappings. */
  private static final Set<String> SECURITY_KEYS =
      Set.of(
          "cert-file",
          "key-file",
          "client-cert-file",
          "client-key-file",
          "client-cert-auth",
          "trusted-ca-file",
          "auto-tls",
          "allowed-cn",
          "allowed-hostname",
          "skip-client-san-verification");

  /** The prefix of the keys of these mappings whose values are lists. */
  private static final String ALLOWED = "allowed-";

  /** The other flags whose values may be lists. */
  private static final Set<String> LISTS =
      Set.of(
          "cipher-suites",
          "log-outputs",
          "discovery-endpoints",
          "host-whitelist",
          "admission-exempt-keys",
          "audit-log-exclude-keys");

  /** In a file, etcd treats these values as if their keys were absent. */
  private static final Map<Flag, String> PLACEHOLDERS =
      Map.of(
          Flag.INITIAL_CLUSTER, Flag.INITIAL_CLUSTER.defaultValue(),
          Flag.SELF_SIGNED_CERT_VALIDITY, "0",
          Flag.HOST_WHITELIST, "",
          Flag.LOG_OUTPUTS, "");

  /** An alias can make a mapping contain itself. */
  private static final int DISCOVERY_DEPTH_MAX = 3;

  private static final int FILE_BYTES_MAX = 3 * 1024 * 1024;

  private final String path;
  private final Findings findings;
  private final FlagValues values = new FlagValues();

  /** What etcd's keys of the two sections have set. */
  private final Map<Flag, Node> security = new LinkedHashMap<>();

  private YamlFile(String path, Findings findings) {
    this.path = path;
    this.findings = findings;
  }

  /** The valid settings of the file at {@code path}. Adds the others to {@code findings}. */
  static FlagValues read(String path, Findings findings) {
    YamlFile file = new YamlFile(path, findings);
    try {
      file.parse();
    } catch (ConfigException e) {
      findings.problems().add(e);
    }
    return file.values;
  }

  private void parse() throws ConfigException {
    Node root;
    try {
      root = YamlDocument.parse(bytes(path)).orElse(null);
    } catch (BadValueException e) {
      throw ConfigException.verify("config file " + path + " is not valid YAML: " + e.getMessage());
    }
    if (root instanceof MappingNode) {
      for (Map.Entry<String, Node> entry : section("the document", root).entrySet()) {
        put(entry.getKey(), entry.getValue());
      }
      applySecurity();
      dropPlaceholders();
    } else if (root != null && !YamlValues.isNull(root)) {
      throw ConfigException.verify("config file " + path + " does not contain a mapping");
    }
  }

  private void dropPlaceholders() {
    PLACEHOLDERS.forEach((flag, value) -> {
      if (values.text(flag).equals(value)) {
        values.remove(flag);
      }
    });
  }

  private static byte[] bytes(String path) throws ConfigException {
    try (InputStream in = Files.newInputStream(Path.of(path))) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw ConfigException.verify("read " + path + ": more than " + FILE_BYTES_MAX + " bytes");
      }
      return bytes;
    } catch (NoSuchFileException | AccessDeniedException e) {
      throw ConfigException.verify("open " + path + ": " + FileErrors.reason(e));
    } catch (IOException | InvalidPathException e) {
      throw ConfigException.verify("read " + path + ": " + e.getMessage());
    }
  }

  private void put(String key, Node value) {
    if (YamlValues.isNull(value)) {
      return;
    }
    switch (key) {
      case DISCOVERY_CONFIG -> putDiscovery(value, 1);
      case PEER_SECURITY, CLIENT_SECURITY -> putSecurity(key, value);
      case SOCKET_OPTIONS -> {
        for (Map.Entry<String, Node> entry : section(key, value).entrySet()) {
          putFlag("socket-" + entry.getKey(), entry.getValue());
        }
      }
      default -> {
        FormerFlag former = FormerFlag.find(key);
        if (former == null) {
          putFlag(key, value);
        } else {
          putFormer(former, value);
        }
      }
    }
  }

  /** Refuses nothing, for the reason that {@link FormerSettings} gives. */
  private void putFormer(FormerFlag flag, Node value) {
    try {
      values.put(flag, text(flag.key(), flag.kind(), value));
    } catch (BadValueException e) {
      findings.notices().add(FlagNotice.ignored(flag.key(), String.valueOf(e.getMessage())));
    }
  }

  private void putFlag(String key, Node value) {
    Flag flag = Flag.find(key);
    if (flag == null || isIgnored(flag) || YamlValues.isNull(value)) {
      return;
    }
    try {
      if (flag.key().contains(ALLOWED)) {
        values.put(flag, names(value));
        return;
      }
      String text = text(key, flag.kind(), value);
      if (flag.kind() == Flag.Kind.STATE) {
        checkState(text);
      }
      if (!text.isEmpty() || flag.kind() == Flag.Kind.STRING) {
        values.put(flag, text);
      }
    } catch (BadValueException e) {
      findings
          .problems()
          .add(
              flag.kind() == Flag.Kind.URLS
                  ? ConfigException.verify(
                      "unexpected error setting up " + key + ": " + e.getMessage())
                  : refused(key, e));
    } catch (ConfigException e) {
      findings.problems().add(e);
    }
  }

  private void putSecurity(String key, Node settings) {
    for (Map.Entry<String, Node> entry : section(key, settings).entrySet()) {
      String inner = entry.getKey();
      try {
        if (inner.startsWith(ALLOWED) && !YamlValues.isNull(entry.getValue())) {
          YamlValues.strings(entry.getValue());
        }
      } catch (BadValueException e) {
        findings.problems().add(refused(key + ": " + inner, e));
        continue;
      }
      String name = key.equals(PEER_SECURITY) ? peerFlag(inner) : clientFlag(inner);
      if (!SECURITY_KEYS.contains(inner)) {
        putFlag(name, entry.getValue());
      } else if (Flag.find(name) != null && !YamlValues.isNull(entry.getValue())) {
        security.put(Flag.get(name), entry.getValue());
      }
    }
  }

  /** Lets the sections win over what other keys have set, wherever those are in the file. */
  private void applySecurity() {
    Map<String, String> outside = values.given();
    dropIfTrue(Flag.PEER_SKIP_CLIENT_SAN_VERIFICATION);
    for (Map.Entry<Flag, Node> entry : security.entrySet()) {
      putFlag(entry.getKey().key(), entry.getValue());
    }
    // A self-signed certificate would replace the checks that a section asks for.
    for (Flag flag : security.keySet()) {
      Flag autoTls = flag.key().startsWith("peer-") ? Flag.PEER_AUTO_TLS : Flag.AUTO_TLS;
      if (!flag.isDefault(values.text(flag)) && !security.containsKey(autoTls)) {
        dropIfTrue(autoTls);
      }
    }
    Map<String, String> used = values.given();
    outside.forEach((flag, value) -> {
      if (!value.equals(used.get(flag))) {
        values.ignore(flag.substring("--".length()));
      }
    });
  }

  private void dropIfTrue(Flag flag) {
    if (values.isTrue(flag)) {
      values.remove(flag);
    }
  }

  /** Allowed names: a list, or outside the sections a text with commas. */
  private static List<String> names(Node value) throws BadValueException {
    if (value instanceof SequenceNode) {
      return YamlValues.strings(value);
    }
    String text = YamlValues.string(value);
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  private void putDiscovery(Node settings, int depth) {
    for (Map.Entry<String, Node> entry : section(DISCOVERY_CONFIG, settings).entrySet()) {
      String key = entry.getKey();
      if (entry.getValue() instanceof MappingNode && depth < DISCOVERY_DEPTH_MAX) {
        putDiscovery(entry.getValue(), depth + 1);
      } else {
        putFlag(DISCOVERY_PREFIX + (key.equals("username") ? "user" : key), entry.getValue());
      }
    }
  }

  private Map<String, Node> section(String key, Node value) {
    try {
      return YamlValues.mapping(value);
    } catch (BadValueException e) {
      findings.problems().add(refused(key, e));
      return Map.of();
    }
  }

  private ConfigException refused(String key, BadValueException why) {
    return ConfigException.verify("config file " + path + ": " + key + ": " + why.getMessage());
  }

  /** The flag for {@code key} of {@code peer-transport-security}. */
  private static String peerFlag(String key) {
    return key.startsWith(ALLOWED) ? "peer-cert-" + key : "peer-" + key;
  }

  private static String clientFlag(String key) {
    return key.startsWith(ALLOWED) ? "client-cert-" + key : key;
  }

  /** As in etcd, some flags are none in a file, and no stage in a file is checked. */
  private static boolean isIgnored(Flag flag) {
    return flag.support() == Flag.Support.IGNORED
        || flag.kind() == Flag.Kind.STAGES
        || flag == Flag.DISCOVERY_FALLBACK
        || flag == Flag.CONFIG_FILE
        || flag == Flag.VERSION;
  }

  private static void checkState(String text) throws ConfigException {
    if (!text.isEmpty() && !text.equals("new") && !text.equals("existing")) {
      throw ConfigException.verify("unexpected clusterState " + GoText.quote(text));
    }
  }

  /** The value as the command line would have it. */
  private static String text(String key, Flag.Kind kind, Node value) throws BadValueException {
    boolean mayBeList = LISTS.contains(key);
    return switch (kind) {
      case BOOL -> Boolean.toString(YamlValues.bool(value));
      case UINT, UINT32, INT -> YamlValues.whole(value, "an integer");
      case DURATION -> YamlValues.whole(value, "an integer number of nanoseconds") + "ns";
      case STRING, URLS, ORIGINS, STATE, GATES, STAGES, FALLBACK ->
          mayBeList && value instanceof SequenceNode
              ? String.join(",", YamlValues.strings(value))
              : YamlValues.string(value);
    };
  }
}
