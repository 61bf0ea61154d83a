package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.quorate.base.WaitLimit;
import io.quorate.platform.process.HostCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only its C library translates errors")
class DiskFullExceptionTest {
  private static final int EIO = 5;
  private static final int EDQUOT = 122;

  /** Prints whether a full disk, an exhausted quota and a failed disk count as full. */
  public static void main(String[] args) {
    IOException full =
        catchIOException(
            () -> Files.write(Path.of("/dev/full"), new byte[1], StandardOpenOption.WRITE));
    System.out.println(
        Stream.of(full, error(EDQUOT), error(EIO)).map(DiskFullException::isCauseOf).toList());
  }

  private static IOException error(int number) {
    return new IOException(ErrorTexts.of(number).orElseThrow());
  }

  /** The C library translates its messages if it has the language. */
  @Test
  void recognizesAFullDiskInAnyLanguageAndCharset() throws IOException {
    List<String> line =
        List.of(
            "env",
            "LC_ALL=C.UTF-8",
            "LANGUAGE=tr",
            System.getProperty("java.home") + "/bin/java",
            "-Dfile.encoding=ISO-8859-1",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName());
    assertThat(HostCommand.run(WaitLimit.MAX, line)).contains("[true, true, false]");
  }
}
