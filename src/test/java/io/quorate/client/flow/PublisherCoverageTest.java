package io.quorate.client.flow;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.LostLeasePublisherTckTest;
import io.quorate.client.NativeSnapshotPublisherTckTest;
import io.quorate.client.PublisherTck;
import io.quorate.client.RangePublisherTckTest;
import io.quorate.client.SnapshotPublisherTckTest;
import io.quorate.client.WatchPublisherTckTest;
import io.quorate.client.codec.TypedRangePublisherTckTest;
import io.quorate.client.codec.TypedWatchPublisherTckTest;
import io.quorate.client.namespace.MonitoredWatchPublisherTckTest;
import io.quorate.client.recipe.CacheChangesPublisherTckTest;
import io.quorate.client.recipe.CachePublisherTckTest;
import io.quorate.client.recipe.ElectionPublisherTckTest;
import io.quorate.client.wire.ClosedConnectionPublisherTckTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class PublisherCoverageTest {
  /** A method that returns a publisher, in the record of the stable API. */
  private static final Pattern METHOD =
      Pattern.compile("(\\w+): (?:[a-z]+ )*Flow\\$Publisher<.*> (\\w+)\\(");

  private static final Map<String, Class<? extends PublisherTck<?>>> TCKS =
      Map.ofEntries(
          entry("AbstractCache.changes", CacheChangesPublisherTckTest.class),
          entry("Cache.changes", CacheChangesPublisherTckTest.class),
          entry("Cache.snapshots", CachePublisherTckTest.class),
          entry("Client.connectionStates", ClosedConnectionPublisherTckTest.class),
          entry("Client.monitoredWatch", MonitoredWatchPublisherTckTest.class),
          entry("Client.stream", RangePublisherTckTest.class),
          entry("Client.watch", WatchPublisherTckTest.class),
          entry("Election.observe", ElectionPublisherTckTest.class),
          entry("Lease.states", LostLeasePublisherTckTest.class),
          entry("Maintenance.nativeSnapshot", NativeSnapshotPublisherTckTest.class),
          entry("Maintenance.snapshot", SnapshotPublisherTckTest.class),
          entry("TypedCache.changes", CacheChangesPublisherTckTest.class),
          entry("TypedClient.stream", TypedRangePublisherTckTest.class),
          entry("TypedClient.watch", TypedWatchPublisherTckTest.class));

  @Test
  void eachPublisherOfTheApiHasItsTck() throws IOException {
    String api = Files.readString(Path.of("src/test/resources/stable-api.txt"));
    assertThat(METHOD.matcher(api).results().map(it -> it.group(1) + "." + it.group(2)))
        .hasSameElementsAs(TCKS.keySet());
  }
}
