package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.TlsSettings;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.own.HistoryRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters with the same IDs, as those that were started with the same flags have. */
@Tag("slow")
class TwinClustersTest {
  @TempDir Path temp;

  @Test
  void readsNoHistoryOfAnotherClusterWithTheSameId() throws IOException {
    QuorateOptions options = QuorateOptions.defaults();
    Quorate.start(options.inFolder(temp.resolve("own"))).close();
    copyWithOtherPorts(temp.resolve("own"), temp.resolve("twin"));
    try (Quorate own = Quorate.start(options.inFolder(temp.resolve("own")));
        Quorate twin = Quorate.start(options.inFolder(temp.resolve("twin")));
        GrpcChannel toOwn = open(own);
        GrpcChannel toTwin = open(twin)) {
      writeAndCompact(own, "own 1", "own 2");
      writeAndCompact(twin, "twin 1", "twin 2", "twin 3");

      Inspector inspector = new Inspector(toOwn).withUndo(() -> List.of(toTwin, toOwn));

      HistoryRequest key = HistoryRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
      assertThat(inspector.history(key).getChangesList())
          .extracting(change -> change.getKv().getValue().toStringUtf8())
          .containsExactly("own 2", "own 1");
    }
  }

  private static void copyWithOtherPorts(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path)));
      }
    }
    String name = Files.readString(to.resolve("cluster")).split(" ", 2)[0];
    List<Integer> ports = FreePorts.find(2);
    Files.writeString(to.resolve("cluster"), name + " " + ports.get(0) + " " + ports.get(1) + "\n");
  }

  private static void writeAndCompact(Quorate cluster, String... values) {
    try (Client client = Client.at(cluster.endpoints().get(0).toString()).open()) {
      long revision = 0;
      for (String value : values) {
        revision = client.blocking().put("k", value).revision();
      }
      client.blocking().compact(revision, true);
    }
  }

  private static GrpcChannel open(Quorate cluster) {
    return GrpcChannel.open(
        new ChannelSettings(
            List.of(Endpoint.parse(cluster.endpoints().get(0).toString())),
            TlsSettings.DEFAULT,
            Optional.empty(),
            new ChannelSettings.Timeouts(WaitLimit.MAX, WaitLimit.MAX)));
  }
}
