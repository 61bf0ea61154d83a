package io.quorate.server;

import io.quorate.base.EtcdVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The versions that the process reports. */
public final class Version {
  /** The build fills in the versions of {@code pom.xml}. The launcher prints a copy of it. */
  private static final String TEXT = read("/io/quorate/version.txt");

  /** The version of etcd whose API Quorate implements. */
  public static final String ETCD = EtcdVersion.RELEASE;

  /** The version of Quorate. */
  public static final String QUORATE = TEXT.substring(TEXT.lastIndexOf(' ')).strip();

  private Version() {}

  /** What {@code --version} prints. */
  public static String text() {
    return TEXT;
  }

  private static String read(String resource) {
    try (InputStream in = Version.class.getResourceAsStream(resource)) {
      return new String(
          Objects.requireNonNull(in, resource).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
