package io.quorate.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the owner of a socket in {@code /proc}. The table of TCP sockets has the inode, and the
 * owner has a file descriptor with that inode.
 */
final class ProcSocketOwners implements SocketOwners {
  /** The tables of IPv4 and IPv6. Programs may use IPv6 sockets for both. */
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private static final int LOCAL_COLUMN = 1;
  private static final int REMOTE_COLUMN = 2;
  private static final int STATE_COLUMN = 3;
  private static final int INODE_COLUMN = 9;

  /** The state of a listening socket. */
  private static final String LISTEN = "0A";

  private static final Pattern BLANKS = Pattern.compile("\\s+");

  private final List<String> tables = readTables();

  /** The members by the targets of their file descriptors. */
  private final Map<String, String> owners = new HashMap<>();

  /**
   * Reads the present sockets, which takes some milliseconds.
   *
   * @param running the pids of the running members by name
   */
  ProcSocketOwners(Map<String, Long> running) {
    running.forEach(this::readDescriptors);
  }

  @Override
  public Optional<String> find(InetSocketAddress dialer, InetSocketAddress dialled) {
    return tables.stream()
        .flatMapToLong(table -> inode(table, dialer.getPort(), dialled.getPort()).stream())
        .mapToObj(inode -> owners.getOrDefault("socket:[" + inode + "]", DirectedLink.CLIENT))
        .findFirst();
  }

  private static List<String> readTables() {
    List<String> contents = new ArrayList<>();
    for (Path table : TABLES) {
      try {
        contents.add(Files.readString(table));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return contents;
  }

  /**
   * Returns the inode of a socket between two local ports.
   *
   * @param table the content of {@code /proc/net/tcp} or {@code /proc/net/tcp6}
   * @return empty if the socket does not exist or has no owner any more
   */
  static OptionalLong inode(String table, int localPort, int remotePort) {
    return rowsWith(table, String.format(Locale.ROOT, ":%04X ", localPort))
        .filter(columns -> port(columns[LOCAL_COLUMN]) == localPort)
        .filter(columns -> port(columns[REMOTE_COLUMN]) == remotePort)
        .mapToLong(columns -> Long.parseLong(columns[INODE_COLUMN]))
        .filter(inode -> inode != 0)
        .findFirst();
  }

  /** Returns all local ports with a listening socket. */
  static Set<Integer> listening() {
    return readTables().stream()
        .flatMap(table -> listening(table).stream())
        .collect(Collectors.toSet());
  }

  static Set<Integer> listening(String table) {
    return rowsWith(table, " " + LISTEN + " ")
        .filter(columns -> columns[STATE_COLUMN].equals(LISTEN))
        .map(columns -> port(columns[LOCAL_COLUMN]))
        .collect(Collectors.toSet());
  }

  /** Splits only the lines that contain {@code text}, since a table can have thousands. */
  private static Stream<String[]> rowsWith(String table, String text) {
    return table
        .lines()
        .filter(line -> line.contains(text))
        .map(line -> BLANKS.split(line.trim(), -1))
        .filter(columns -> columns.length > INODE_COLUMN);
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1), 16);
  }

  private void readDescriptors(String member, long pid) {
    Path folder = Processes.folder(pid).resolve("fd");
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(folder)) {
      descriptors.forEach(descriptor -> owners.put(target(descriptor), member));
    } catch (NoSuchFileException | AccessDeniedException | DirectoryIteratorException e) {
      // The process has exited. Some kernels give its folder to root until it is reaped.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException e) {
      // Closed since the folder was read.
      return "";
    }
  }
}
