package io.quorate.junit.spring;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A value that JUnit closes with its store, in reverse order of insertion. Jupiter 5.12, which
 * Spring Boot 3.5 selects, closes only values of the deprecated type.
 */
@SuppressWarnings({"deprecation", "try"})
record StoredResource(AutoCloseable value)
    implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  @Override
  public void close() throws Exception {
    value.close();
  }
}
