package io.quorate.chaos.junit.runtime;

import io.quorate.chaos.cluster.Network;
import io.quorate.junit.spi.Link;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The implementation of a {@code ClientLink}, which instantiates it by name. */
public final class ProxiedLink implements Link {
  private static final String INSTANCE = "link";

  private @Nullable Network network;

  @Override
  public List<String> open(List<Integer> ports) throws IOException {
    network = Network.before(ports);
    return network.addInstance(INSTANCE);
  }

  @Override
  public void setCut(boolean isCut) {
    Objects.requireNonNull(network).setCutOff(INSTANCE, isCut);
  }

  @Override
  public void close() {
    Objects.requireNonNull(network).close();
  }
}
