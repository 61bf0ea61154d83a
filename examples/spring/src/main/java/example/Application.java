package example;

import static io.quorate.client.blocking.BlockingClient.await;

import io.quorate.client.Client;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.LeaderLatch;
import io.quorate.client.recipe.Session;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** The client and the session come from application.yaml. Spring closes these beans first. */
@SpringBootApplication
public class Application {
  /** The service starts only when it has the flags. */
  @Bean
  Cache flags(Client client) {
    return await(Cache.open(client, "flags/"));
  }

  /** Campaigns for as long as the service runs, also after it has lost the leadership. */
  @Bean
  LeaderLatch latch(Session session, @Value("${server.address}:${server.port}") String address) {
    return LeaderLatch.start(session, "service/leader", address);
  }

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }
}
