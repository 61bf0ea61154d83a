package io.quorate.server.training;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.embedded.Quorate;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;

class TrainingClientTest {
  @Test
  void aMemberAnswersAllRequestsOfATrainingRunAndRefusalsAreNoted() {
    try (Quorate quorate = Quorate.start()) {
      URI url = quorate.member().endpoint();
      TrainingClient client =
          new TrainingClient(
              new InetSocketAddress(url.getHost(), url.getPort()),
              number -> SocketFactory.getDefault(),
              WaitLimit.MAX);
      TrainingRun.PAGES.forEach(client::get);
      client.send(TrainingCall.ALL);
      client.send(List.of(TrainingCall.GRANT));
      client.send(TrainingCall.frequent(0));
      assertThat(client.failed()).isEmpty();

      client.get("/missing");
      client.send(List.of(TrainingCall.ALL.get(0), TrainingCall.GRANT));
      assertThat(client.failed()).containsExactly("/etcdserverpb.Lease/LeaseGrant", "/missing");
    }
  }
}
