package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** The load of {@code quorate bench steady}, for tests in other packages. */
public final class EverydayLoad implements AutoCloseable {
  private static final Load.Observer SILENT =
      new Load.Observer() {
        @Override
        public void onPrepared() {}

        @Override
        public void onProgress(double share) {}
      };

  private final ControlPlane plane;

  /** The load continues after each error, and passes it to {@code errors}. */
  public EverydayLoad(List<ChannelSettings> members, int objects, Consumer<Throwable> errors) {
    plane =
        new ControlPlane(
            members,
            objects,
            false,
            error -> {
              errors.accept(error);
              return true;
            });
  }

  /** Creates the objects, and waits for the first responses. */
  public void start(int writesPerSecond, Duration compactEvery) throws IOException {
    plane.prepare(SILENT);
    plane.start(writesPerSecond, compactEvery, SILENT);
  }

  /** Returns the number of "writes", "gets" or "watch events" since the last such call. */
  public long take(String kind) {
    return Objects.requireNonNull(plane.latencies().get(kind))
        .getIntervalHistogram()
        .getTotalCount();
  }

  @Override
  public void close() {
    plane.close();
  }
}
