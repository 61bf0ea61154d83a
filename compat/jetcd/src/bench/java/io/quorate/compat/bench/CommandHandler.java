package io.quorate.compat.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;

/**
 * The protocol between {@code compat/jetcd/bench} and its processes: a line with a command, answered by
 * one line.
 */
interface CommandHandler {
  /** Executes a command; returns figures as {@code name=value}, separated by blanks. */
  String handle(String[] words) throws Exception;

  /** Executes the commands on standard input until it ends. */
  static void serve(CommandHandler orders) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      try {
        printFigures(orders.handle(line.split(" ", -1)));
      } catch (Exception e) {
        print("failed " + line + ": " + e);
      }
    }
  }

  /** Prints figures. */
  static void printFigures(String figures) {
    print("figures " + figures);
  }

  private static void print(String line) {
    System.out.println(line);
    System.out.flush();
  }
}
