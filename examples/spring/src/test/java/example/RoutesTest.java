package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.junit.QuorateTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@SpringBootTest
@AutoConfigureMockMvc
@QuorateTest
class RoutesTest {
  @Autowired MockMvcTester http;

  @Test
  void servesAFlagOnceItIsSet() {
    assertThat(http.get().uri("/flags/greeting")).hasStatus(404);
    assertThat(http.put().uri("/flags/greeting").content("good morning")).hasStatusOk();
    assertThat(http.get().uri("/flags/greeting")).hasBodyTextEqualTo("good morning");
  }

  @Test
  void leadsWhenItIsAlone() {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(http.get().uri("/leader")).hasBodyTextEqualTo("true"));
  }
}
