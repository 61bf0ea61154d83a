package io.quorate.chaos.cluster;

import io.quorate.platform.process.HostCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A program that injects faults into a cluster that the harness did not start. The calls are:
 *
 * <ul>
 *   <li>{@code HOOK kinds}: prints the supported kinds of faults, separated by blanks or lines;
 *   <li>{@code HOOK begin KIND MEMBER...}: injects a fault into these members, and returns once it
 *       is in effect;
 *   <li>{@code HOOK end KIND MEMBER...}: ends the fault and prints a line of evidence, or nothing
 *       if it had no effect.
 * </ul>
 *
 * A call fails if its status is not 0 or it takes longer than {@link #WITHIN}. Not thread-safe.
 */
public final class Hook {
  /** The longest time of a call. It must suffice to restart all members, one by one. */
  public static final Duration WITHIN = Duration.ofMinutes(5);

  private final List<String> command;

  /** Creates a hook from a program and its first arguments. */
  public Hook(List<String> command) {
    this.command = List.copyOf(command);
  }

  /** Returns the labels of the supported faults. */
  public List<String> kinds() throws IOException {
    return Arrays.stream(call(List.of("kinds")).strip().split("\\s+"))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** Injects a fault into some members. */
  public void begin(String kind, List<String> members) throws IOException {
    call(line("begin", kind, members));
  }

  /** Ends a fault and returns the evidence; empty if there is none. */
  public String end(String kind, List<String> members) throws IOException {
    String said = call(line("end", kind, members)).strip();
    return said.substring(said.lastIndexOf('\n') + 1);
  }

  private static List<String> line(String verb, String kind, List<String> members) {
    List<String> line = new ArrayList<>(List.of(verb, kind));
    line.addAll(members);
    return line;
  }

  private String call(List<String> arguments) throws IOException {
    List<String> line = new ArrayList<>(command);
    line.addAll(arguments);
    return HostCommand.run(WITHIN, line);
  }
}
