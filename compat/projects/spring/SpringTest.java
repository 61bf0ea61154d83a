package spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@QuorateTest(scope = QuorateTest.Scope.METHOD)
class SpringTest {
  private static final List<Quorate> CLUSTERS = new ArrayList<>();

  @SpringBootApplication
  static class Application {}

  @Autowired Client client;

  @RepeatedTest(2)
  void applicationUsesTheOnlyRunningCluster(Quorate quorate, Client direct) {
    client.blocking().put("k", "v");
    assertEquals("v", direct.blocking().get("k").orElseThrow().valueText());
    CLUSTERS.add(quorate);
    assertEquals(1, CLUSTERS.stream().filter(each -> each.member().isRunning()).count());
  }
}
