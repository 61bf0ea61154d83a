package io.quorate.node.datadir;

import io.quorate.base.ClusterFormat;
import io.quorate.base.FormatVersions;
import io.quorate.node.datadir.MemberIdentity.InitialMember;
import io.quorate.platform.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file with the identity of the member that owns a data directory: lines of {@code key=value}
 * in UTF-8, beginning with the format version. It is replaced atomically by a rename, never changed
 * in place.
 */
final class IdentityFile {
  private static final int SIZE_MAX_BYTES = 64 * 1024;

  /** The key of the {@linkplain ClusterFormat format of the cluster}. */
  private static final String FORMAT = "format";

  /** The key of the first release that reads that format. */
  private static final String READER = "reader";

  /**
   * Prefix of the key of an initial member, followed by its id. The value is its URLs, a space and
   * its name.
   */
  private static final String INITIAL_MEMBER_PREFIX = "founder.";

  private IdentityFile() {}

  /** Reads {@code file}; empty if it does not exist. */
  static Optional<DataDir.Owner> read(Path file) throws DataDirException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Map<String, String> lines = lines(file);
    int format = format(file, lines);
    if (format > ClusterFormat.LATEST.number()) {
      String reader = lines.getOrDefault(READER, "");
      throw new DataDirException(
          "data directory of "
              + file
              + " has "
              + FormatVersions.refusal(format, ClusterFormat.LATEST.number(), reader));
    }
    String name = lines.get("name");
    if (name == null) {
      throw damaged(file, "no name");
    }
    MemberIdentity identity =
        new MemberIdentity(
            id(file, lines.get("cluster-id")), id(file, lines.get("member-id")), name);
    return Optional.of(new DataDir.Owner(identity, initialMembers(file, lines)));
  }

  private static List<InitialMember> initialMembers(Path file, Map<String, String> lines)
      throws DataDirException {
    List<InitialMember> initial = new ArrayList<>();
    for (Map.Entry<String, String> line : lines.entrySet()) {
      if (!line.getKey().startsWith(INITIAL_MEMBER_PREFIX)) {
        continue;
      }
      String[] urlsAndName = line.getValue().split(" ", 2);
      if (urlsAndName.length < 2) {
        throw damaged(file, "no name of an initial member");
      }
      initial.add(
          new InitialMember(
              id(file, line.getKey().substring(INITIAL_MEMBER_PREFIX.length())),
              urlsAndName[1],
              List.of(urlsAndName[0].split(","))));
    }
    initial.sort(InitialMember.BY_ID);
    return initial;
  }

  /** The format in {@code file}; that of a new directory if there is none. */
  static ClusterFormat format(Path file) throws DataDirException {
    return Files.exists(file)
        ? ClusterFormat.upTo(format(file, lines(file)))
        : ClusterFormat.MINIMUM;
  }

  /** Writes {@code owner} and {@code format} to the file in {@code dir}, and syncs it. */
  static void write(Path dir, DataDir.Owner owner, ClusterFormat format) throws IOException {
    byte[] text = text(owner, format).getBytes(StandardCharsets.UTF_8);
    if (text.length > SIZE_MAX_BYTES) {
      throw new IOException("identity of more than " + SIZE_MAX_BYTES + " bytes");
    }
    DurableFile.replace(dir.resolve(DataDirLayout.IDENTITY), text);
  }

  private static String text(DataDir.Owner owner, ClusterFormat format) {
    MemberIdentity identity = owner.identity();
    StringBuilder text = new StringBuilder(FORMAT).append('=').append(format.number()).append('\n');
    text.append(READER).append('=').append(format.release()).append('\n');
    text.append("cluster-id=").append(MemberIdentity.hex(identity.clusterId())).append('\n');
    text.append("member-id=").append(MemberIdentity.hex(identity.memberId())).append('\n');
    text.append("name=").append(oneLine(identity.name())).append('\n');
    for (InitialMember member : owner.initialMembers()) {
      text.append(INITIAL_MEMBER_PREFIX).append(MemberIdentity.hex(member.id())).append('=');
      text.append(String.join(",", member.peerUrls())).append(' ');
      text.append(oneLine(member.name())).append('\n');
    }
    return text.toString();
  }

  private static String oneLine(String name) {
    return name.replace('\n', ' ').replace('\r', ' ');
  }

  private static Map<String, String> lines(Path file) throws DataDirException {
    String text;
    try {
      if (Files.size(file) > SIZE_MAX_BYTES) {
        throw damaged(file, "larger than " + SIZE_MAX_BYTES + " bytes");
      }
      text = Files.readString(file);
    } catch (IOException e) {
      throw damaged(file, String.valueOf(e.getMessage()));
    }
    Map<String, String> lines = new TreeMap<>();
    text.lines()
        .filter(line -> line.contains("="))
        .forEach(line -> {
          int equals = line.indexOf('=');
          lines.put(line.substring(0, equals), line.substring(equals + 1));
        });
    return lines;
  }

  private static int format(Path file, Map<String, String> lines) throws DataDirException {
    String text = lines.get(FORMAT);
    if (text == null || !text.matches("[0-9]{1,9}")) {
      throw damaged(file, "no format");
    }
    return Integer.parseInt(text);
  }

  private static long id(Path file, @Nullable String text) throws DataDirException {
    if (text == null || !text.matches("[0-9a-f]{1,16}")) {
      throw damaged(file, "no id");
    }
    return Long.parseUnsignedLong(text, 16);
  }

  private static DataDirException damaged(Path file, String why) {
    return new DataDirException(
        "identity file " + file + " is damaged: " + why + "; " + DataDir.START_ANEW);
  }
}
