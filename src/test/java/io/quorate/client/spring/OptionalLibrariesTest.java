package io.quorate.client.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import java.io.File;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs programs in class loaders that lack the optional libraries. */
@Tag("slow")
class OptionalLibrariesTest {
  /**
   * Keeps the loaders reachable. If one were collected, its copy of Netty's native library would
   * unregister the native methods of the Netty that all other tests use.
   */
  private static final List<ClassLoader> LOADERS = new ArrayList<>();

  private static final String METRICS_AND_TRACES = "micrometer-core|opentelemetry-.*";

  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(new FakeStore());

  private void runWithout(String jars, Class<? extends Consumer<String>> program) throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!Path.of(entry).getFileName().toString().matches("(" + jars + ")-[0-9].*")) {
        urls.add(Path.of(entry).toUri().toURL());
      }
    }
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    // Not closed, since threads that are ending may still load classes.
    ClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    LOADERS.add(loader);
    assertThatThrownBy(() -> loader.loadClass("io.micrometer.core.instrument.MeterRegistry"))
        .isInstanceOf(ClassNotFoundException.class);
    Constructor<?> constructor = loader.loadClass(program.getName()).getDeclaredConstructor();
    constructor.setAccessible(true);
    Thread.currentThread().setContextClassLoader(loader);
    try {
      @SuppressWarnings("unchecked")
      Consumer<String> loaded = (Consumer<String>) constructor.newInstance();
      loaded.accept(member.endpoint());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  static class Plain implements Consumer<String> {
    @Override
    public void accept(String endpoint) {
      try (Client client = Client.at(endpoint).listener(method -> failure -> {}).open()) {
        client.blocking().put("k", "v");
      }
    }
  }

  @Test
  void clientNeedsNone() throws Exception {
    runWithout("spring-.*|micrometer-.*|" + METRICS_AND_TRACES, Plain.class);
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
  }

  @EnableAutoConfiguration
  static class Boot implements Consumer<String> {
    @Override
    public void accept(String endpoint) {
      SpringApplication application = new SpringApplication(Boot.class);
      application.setRegisterShutdownHook(false);
      try (ConfigurableApplicationContext context =
          application.run("--quorate.client.endpoints=" + endpoint)) {
        assertThat(context.containsBean("quorateHealthIndicator")).isFalse();
        context.getBean(Client.class).blocking().put("k", "v");
      }
    }
  }

  @Test
  void bootNeedsNeitherHealthNorMetricsNorTraces() throws Exception {
    runWithout("spring-boot-health|junit-.*|" + METRICS_AND_TRACES, Boot.class);
    assertThat(member.count(RpcMethods.PUT)).isEqualTo(1);
  }
}
