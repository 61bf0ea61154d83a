package io.quorate.client.spring.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.blocking.BlockingClient;
import io.quorate.junit.QuorateTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@Tag("slow")
@SpringBootTest
@QuorateTest
class GreetingsTest {
  @Autowired Greetings greetings;
  @Autowired BlockingClient client;

  @Test
  void readsTheGreeting() {
    assertEquals("hello", greetings.greeting());
    client.put("greeting", "good morning");
    assertEquals("good morning", greetings.greeting());
  }
}
