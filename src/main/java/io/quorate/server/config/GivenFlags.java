package io.quorate.server.config;

import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.platform.process.PlatformText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of {@code quorate serve}, from its command line and either its variables or its
 * configuration file. Reading them logs nothing, and continues after a problem.
 */
public final class GivenFlags {
  private final CommandLine line;
  private final boolean isDryRun;
  private final Findings findings;
  private final ConfigResolver resolver;

  private GivenFlags(
      CommandLine line, boolean isDryRun, Findings findings, ConfigResolver resolver) {
    this.line = line;
    this.isDryRun = isDryRun;
    this.findings = findings;
    this.resolver = resolver;
  }

  /**
   * Reads the settings; only the command line if that asks for the help or the version.
   *
   * @param workingDir the directory that relative paths start from
   */
  public static GivenFlags read(List<String> args, Map<String, String> env, Path workingDir) {
    CommandLine line = CommandLine.read(args);
    Findings findings = new Findings();
    findings.problems().addAll(line.problems());
    FlagValues values = line.values();
    String file = values.text(Flag.CONFIG_FILE);
    if (file.isEmpty()) {
      file = env.getOrDefault("ETCD_CONFIG_FILE", "");
    }
    if (!line.isHelp() && !line.isVersion()) {
      if (file.isEmpty()) {
        Environment.apply(env, values, findings);
        checkEncoding(values, findings);
        isRefused(PlatformText.refusalOfWorkingDir(), findings);
      } else {
        values = readFile(file, workingDir, findings);
      }
      findings.notices().addAll(FormerSettings.translate(values));
    }
    // A file hides the other settings, but must not turn a dry run into a takeover.
    boolean isDryRun =
        values.isTrue(Flag.DRY_RUN)
            || line.values().isTrue(Flag.DRY_RUN)
            || env.getOrDefault("ETCD_DRY_RUN", "").matches("(?i)1|t|true");
    return new GivenFlags(
        line, isDryRun, findings, new ConfigResolver(values, !file.isEmpty(), workingDir));
  }

  private static FlagValues readFile(String path, Path workingDir, Findings findings) {
    if (isRefused(PlatformText.refusal(Map.of("--" + Flag.CONFIG_FILE.key(), path)), findings)) {
      return new FlagValues();
    }
    findings.notices().add(new FlagNotice(FlagNotice.Kind.USED_FILE, path, ""));
    FlagValues values = YamlFile.read(workingDir.resolve(path).toString(), findings);
    checkEncoding(values, findings);
    return values;
  }

  /** Refuses paths and names that the encoding of the locale would change. */
  private static void checkEncoding(FlagValues values, Findings findings) {
    for (Map.Entry<String, String> given : values.given().entrySet()) {
      if (isRefused(PlatformText.refusal(given.getKey(), given.getValue()), findings)) {
        values.remove(Flag.get(given.getKey().substring("--".length())));
      }
    }
  }

  private static boolean isRefused(Optional<String> refusal, Findings findings) {
    refusal.map(ConfigException::verify).ifPresent(findings.problems()::add);
    return refusal.isPresent();
  }

  /** Whether to print the help. There are no problems then. */
  public boolean isHelp() {
    return line.isHelp();
  }

  /** Whether to print the version. There are no problems then. */
  public boolean isVersion() {
    return line.isVersion();
  }

  /** Whether any setting asks for a dry run, even after a problem. */
  public boolean isDryRun() {
    return isDryRun;
  }

  /**
   * The settings that are invalid by themselves, in the order in which etcd finds them. The {@link
   * #resolver} finds those that contradict each other or the data directory.
   */
  public List<ConfigException> problems() {
    return List.copyOf(findings.problems());
  }

  /** Throws the first of the {@link #problems}, if there is one. */
  public void throwFirstProblem() throws ConfigException {
    findings.throwFirstProblem();
  }

  /** The former flags and the unknown variables. */
  public List<FlagNotice> warnings() {
    return findings.notices().stream().filter(FlagNotice::isWarning).toList();
  }

  /** Logs the {@link #warnings}, and which variables or file were used. */
  public void log() {
    findings.notices().forEach(FlagNotice::log);
  }

  /** Resolves the valid settings; the others have their defaults. */
  public ConfigResolver resolver() {
    return resolver;
  }
}
