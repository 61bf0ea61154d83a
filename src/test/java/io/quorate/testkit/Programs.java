package io.quorate.testkit;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the programs that tests need. If one is missing, the test is skipped with the reason {@code
 * missing NAME}, which {@code .ci/run} compares with the skips that it expects.
 */
public final class Programs {
  private Programs() {}

  /** Returns the program on the PATH, or skips the test. */
  public static Path require(String name) {
    return onPath(name).orElseGet(() -> missing(name, "it is not on the PATH"));
  }

  /** Like {@link #require(String)}, but prefers the program or folder that a variable names. */
  public static Path require(String name, String variable) {
    return named(name, variable)
        .or(() -> onPath(name))
        .orElseGet(() -> missing(name, "it is neither in " + variable + " nor on the PATH"));
  }

  /** Returns Chromium or Chrome, or skips the test. */
  public static Path browser() {
    return named("chromium", "QUORATE_BROWSER")
        .or(() -> onPath("chromium-browser"))
        .or(() -> onPath("google-chrome"))
        .orElseGet(() -> require("chromium", "QUORATE_BROWSER"));
  }

  /** Returns the program on the PATH, if there is one. */
  public static Optional<Path> onPath(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /** Skips the test, because the machine lacks a program or a permission. */
  public static <T> T missing(String what, String why) {
    return abort("missing " + what + ": " + why);
  }

  private static Optional<Path> named(String name, String variable) {
    return Optional.ofNullable(System.getenv(variable))
        .filter(value -> !value.isBlank())
        .map(value -> Path.of(value).toAbsolutePath())
        .map(path -> Files.isDirectory(path) ? path.resolve(name) : path)
        .filter(Files::isExecutable);
  }
}
