package io.quorate.tools.backup.plan;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.Bytes;
import io.quorate.base.FormatVersions;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A restore as it was decided, from which any member of the new cluster is restored without a
 * decision. The ID of that cluster is a hash of its members and its state, so it proves that the
 * files are still the same. A manifest is a {@link TextFile} of properties. All methods block.
 *
 * @param fork the beginning of the new cluster
 * @param request the flags that chose the point, for a comparison with those of a later command
 * @param files the base, and the changes that are applied to it
 * @param users the backup whose users and roles the cluster has
 * @param options the values of other flags, by their names
 */
public record Manifest(
    Fork fork,
    List<String> request,
    List<BackupPart> files,
    BackupPart users,
    Map<String, String> options) {
  private static final Pattern NAME = Pattern.compile("restore-[0-9a-f]{16}\\.manifest");

  private static final String RESTORED = "--name=";

  /** The file of the manifest of {@code cluster}. */
  public static String name(long cluster) {
    return "restore-%016x.manifest".formatted(cluster);
  }

  /** The manifest of {@code plan}, which will begin {@code fork}. */
  public static Manifest of(Plan plan, Fork fork, Map<String, String> options) {
    RestorePoint point = plan.point();
    List<BackupPart> files =
        Stream.concat(Stream.of(point.chain().base()), point.changes().stream()).toList();
    return new Manifest(fork, plan.request().flags(), files, plan.users(), options);
  }

  /** This manifest after it has led to {@code made}, for the {@code members} with these names. */
  public Manifest after(Fork made, Collection<String> members) {
    Map<String, String> more = new HashMap<>(options);
    members.forEach(name -> more.put(RESTORED + name, ""));
    return new Manifest(made, request, files, users, more);
  }

  /** Whether the member {@code name} was restored, as far as the target could record that. */
  public boolean hasRestored(String name) {
    return options.containsKey(RESTORED + name);
  }

  /** Whether {@code other} asks for nothing but what the first restore has asked for. */
  public boolean answers(Request other) {
    // The first restore prints a name in its chain, for a target without the manifest.
    String ofChain = "--backup=" + files.getFirst().chainName();
    return other.flags().stream()
        .allMatch(flag -> request.contains(flag) || flag.startsWith(ofChain));
  }

  /** Whether {@code other} names the point in the same way, whatever else it chooses. */
  public boolean hasPointOf(Request other) {
    Predicate<String> isPoint =
        flag -> !flag.startsWith("--users=") && !flag.startsWith("--cluster-id=");
    return request.stream()
        .filter(isPoint)
        .toList()
        .equals(other.flags().stream().filter(isPoint).toList());
  }

  /** What was restored when, in words that follow "was". */
  public String summary() {
    return "restored at %s to revision %d, with the users of %s"
        .formatted(fork.time(), fork.revision(), users.time());
  }

  /** The state that this restores. */
  public RestorePoint point() {
    Chain chain = new Chain(files.getFirst(), files.subList(1, files.size()), Optional.empty());
    Optional<BackupPart> idle = files.stream().filter(BackupPart::isIdle).findFirst();
    return new RestorePoint(chain, fork.revision(), idle, chain.last());
  }

  /** Stores this in {@code target}. */
  public void write(BackupTarget target) throws IOException {
    Properties fields = new Properties();
    fields.putAll(options);
    fields.put("format", String.valueOf(FormatVersions.BACKUP_MANIFEST));
    fields.put("fork", HexFormat.of().formatHex(Ancestry.NONE.with(fork).encode().unsafeArray()));
    fields.put("request", String.join(" ", request));
    fields.put("files", String.join(" ", files.stream().map(BackupPart::name).toList()));
    fields.put("users", users.name());
    StringWriter lines = new StringWriter();
    fields.store(lines, "Revision " + fork.revision() + ", restored at " + fork.time());
    TextFile.write(target, name(fork.cluster()), lines.toString());
  }

  /** The manifest of {@code cluster}; empty if {@code files} have none. */
  public static Optional<Manifest> of(long cluster, BackupFiles files) throws IOException {
    return files.has(name(cluster)) ? read(files.target(), name(cluster)) : Optional.empty();
  }

  /** Whether {@code other} gives the same members the same state. */
  public boolean isLike(Manifest other) {
    return files.equals(other.files)
        && fork.revision() == other.fork.revision()
        && options.entrySet().containsAll(other.options.entrySet());
  }

  /** All manifests in {@code target}; fails at a damaged one if each is needed. */
  public static List<Manifest> all(BackupTarget target, boolean needsEach) throws IOException {
    List<Manifest> all = new ArrayList<>();
    for (String name : target.names("restore-", "")) {
      if (NAME.matcher(name).matches()) {
        Optional<Manifest> read = read(target, name);
        if (read.isEmpty() && needsEach) {
          throw new BackupException(
              name + " is damaged; delete it, unless a member has yet to be restored");
        }
        read.ifPresent(all::add);
      }
    }
    return all;
  }

  /** Empty if the file is damaged. */
  private static Optional<Manifest> read(BackupTarget target, String name) throws IOException {
    Properties fields = new Properties();
    fields.load(new StringReader(TextFile.read(target, name).orElse("")));
    if (fields.isEmpty()) {
      return Optional.empty();
    }
    int version = Integer.parseInt(fields.getProperty("format"));
    if (version > FormatVersions.BACKUP_MANIFEST) {
      throw new BackupException(
          name + " has " + FormatVersions.refusal(version, FormatVersions.BACKUP_MANIFEST, ""));
    }
    Bytes fork = Bytes.wrap(HexFormat.of().parseHex(fields.getProperty("fork")));
    return Optional.of(
        new Manifest(
            Ancestry.decode(fork).forks().getFirst(),
            words(fields, "request").toList(),
            words(fields, "files").map(part -> BackupPart.parse(part).orElseThrow()).toList(),
            BackupPart.parse(fields.getProperty("users")).orElseThrow(),
            fields.stringPropertyNames().stream()
                .filter(key -> key.startsWith("--"))
                .collect(Collectors.toMap(key -> key, fields::getProperty))));
  }

  private static Stream<String> words(Properties fields, String key) {
    return Stream.of(fields.getProperty(key).split(" ", -1)).filter(word -> !word.isEmpty());
  }
}
