package io.quorate.platform.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** This process in Linux's {@code /proc}, with defaults for other systems. */
public final class CurrentProcess {
  /** The limit that the JVM sets on macOS. Windows has none. */
  private static final int DESCRIPTORS_ASSUMED = 10_240;

  /** The index in {@code stat}, after the name of the program, which may contain spaces. */
  private static final int MAJOR_FAULTS = 9;

  private static final Path SELF = Path.of("/proc/self");

  private CurrentProcess() {}

  /** The limit on open files. Loading the management beans instead would delay the start. */
  public static int descriptorsMax() {
    Matcher soft = Pattern.compile("Max open files +(\\d+)").matcher(read("limits"));
    return soft.find() ? Integer.parseInt(soft.group(1)) : DESCRIPTORS_ASSUMED;
  }

  /** The program and its arguments; empty if they are unknown. */
  public static String[] commandLine() {
    String line = read("cmdline");
    return line.isEmpty() ? new String[0] : line.split("\0");
  }

  /** How often it has waited for the disk to read a mapped page; 0 if that is unknown. */
  public static long majorFaults() {
    String stat = read("stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1);
    return fields.length > MAJOR_FAULTS ? Long.parseLong(fields[MAJOR_FAULTS]) : 0;
  }

  /** Sets the name by which tools such as pgrep and ss know this process, if possible. */
  public static void rename(String name) {
    try {
      Files.writeString(SELF.resolve("comm"), name, StandardOpenOption.WRITE);
    } catch (IOException e) {
      // Only Linux has that file.
    }
  }

  private static String read(String file) {
    try {
      return Files.readString(SELF.resolve(file));
    } catch (IOException e) {
      return "";
    }
  }
}
