package io.quorate.junit.spi;

import java.io.IOException;
import java.util.List;

/** Proxies before the members. The methods are documented at {@code ClientLink}. */
public interface Link extends AutoCloseable {
  /** Starts the proxies for these ports of 127.0.0.1, and returns their URLs. */
  List<String> open(List<Integer> ports) throws IOException;

  void setCut(boolean isCut);

  @Override
  void close();
}
