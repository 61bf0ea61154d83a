package io.quorate.platform.pekko;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.quorate.platform.threads.Cores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApplicationConfTest {
  private static final String LEVEL = "pekko.loglevel";

  @TempDir Path dir;

  @BeforeEach
  void setDirectory() {
    System.setProperty("quorate.conf", dir.toString());
  }

  @AfterEach
  void clearProperties() {
    List.of("quorate.conf", "config.file", "quorate.journal.sync", LEVEL)
        .forEach(System::clearProperty);
    ConfigFactory.invalidateCaches();
  }

  private void write(String text) throws IOException {
    Files.writeString(dir.resolve("application.conf"), text);
  }

  private static Config member() {
    return ApplicationConf.resolve(ApplicationConf.load(), "quorate-node.conf");
  }

  @Test
  void propertiesOverrideTheFileWhichOverridesTheDefaults() throws IOException {
    assertThat(member().getString(LEVEL)).isEqualTo("WARNING");
    write(LEVEL + " = INFO");
    assertThat(member().getString(LEVEL)).isEqualTo("INFO");
    System.setProperty(LEVEL, "OFF");
    assertThat(member().getString(LEVEL)).isEqualTo("OFF");
  }

  @Test
  void configFileReplacesTheFileAndMustExist() throws IOException {
    write("ignored = 1");
    System.setProperty("config.file", dir.resolve("other.conf").toString());
    assertThatThrownBy(ApplicationConf::load).hasMessageContaining("other.conf");
    Files.writeString(dir.resolve("other.conf"), LEVEL + " = INFO");
    Config config = member();
    assertThat(config.getString(LEVEL)).isEqualTo("INFO");
    assertThat(config.hasPath("ignored")).isFalse();
  }

  @Test
  void substitutionsSeeTheDefaults() throws IOException {
    write("quorate.journal.segment-size = ${quorate.journal.first-segment-size}");
    assertThat(member().getBytes("quorate.journal.segment-size")).isEqualTo(1 << 20);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a { | application.conf: 1: ",
        "quorate.journal.segmnt-size = 1 | 1: unknown setting quorate.journal.segmnt-size",
        "quorate.discovery.withn = 1s | 1: unknown setting quorate.discovery.withn",
        "quorate.journal.segment-size = big | application.conf: 1: Invalid value",
        "a = ${nowhere} | ${nowhere}",
        "quorate.journal.sync = off | quorate.journal.sync cannot be set: only --unsafe-no-fsync",
        "quorate.journal.sync = null | quorate.journal.sync cannot be set",
        "quorate.journal.sync = ${pekko.daemonic} | quorate.journal.sync cannot be set",
        "quorate = ${pekko} | cannot be set",
        "quorate.journal { index-step = 1, record-size-max = 1 } | record-size-max cannot be set",
        "quorate.log-plugin = pekko.persistence.journal.inmem | quorate.log-plugin cannot be set",
        "pekko.remote.artery.untrusted-mode = off | pekko.remote.artery cannot be set"
      })
  void refusesMalformedAndUnsafeSettings(String text, String message) throws IOException {
    write(text);
    assertThatThrownBy(ApplicationConf::load)
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void refusesAnUnsafeSystemProperty() {
    System.setProperty("quorate.journal.sync", "off");
    assertThatThrownBy(ApplicationConf::load).hasMessageContaining("--unsafe-no-fsync");
  }

  @Test
  void theShippedFileSetsNothingAndShowsTheDefaults() throws IOException {
    Path shipped = Path.of("conf/application.conf");
    assertThat(ConfigFactory.parseFile(shipped.toFile()).isEmpty()).isTrue();
    Config defaults = ApplicationConf.resolve(member(), "quorate-discovery.conf");
    String examples =
        Files.readAllLines(shipped).stream()
            .filter(line -> line.matches("# ((pekko|quorate)\\.\\S+ = .*|  \\{.*|])"))
            .map(line -> line.substring(2))
            .collect(Collectors.joining("\n"));
    write(examples);
    assertThat(member().getList("pekko.discovery.config.services.quorate.endpoints")).hasSize(3);
    assertThat(
            ConfigFactory.parseString(examples)
                .withoutPath(LEVEL)
                .withoutPath("quorate.node.reader-dispatcher")
                .withoutPath("pekko.discovery")
                .entrySet())
        .hasSizeGreaterThan(4)
        .allSatisfy(
            each -> assertThat(defaults.getValue(each.getKey())).isEqualTo(each.getValue()));
  }

  @Test
  void readersFollowTheCoresUnlessTheyAreSet() throws IOException {
    assertThat(ApplicationConf.readers(member())).isEqualTo(Cores.OF_PROCESS.readers());
    write("quorate.node.reader-dispatcher.thread-pool-executor.fixed-pool-size = 40");
    assertThat(ApplicationConf.readers(member())).isEqualTo(40);
    write("quorate.node.reader-dispatcher.thread-pool-executor.fixed-pool-size = off");
    assertThat(ApplicationConf.readers(member())).isEqualTo(Cores.OF_PROCESS.readers());
  }
}
