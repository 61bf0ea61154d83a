package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import reactor.core.scheduler.Schedulers;

/** The client comes from application.yaml. */
@SpringBootApplication
public class Application {
  static {
    // Makes block() throw on the client's threads, instead of stopping the client.
    Schedulers.registerNonBlockingThreadPredicate(
        thread -> thread.getName().matches("quorate-(client|recipe)-.*"));
  }

  public static void main(String[] args) {
    SpringApplication.run(Application.class, args);
  }
}
