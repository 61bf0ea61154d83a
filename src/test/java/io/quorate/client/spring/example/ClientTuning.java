package io.quorate.client.spring.example;

import io.quorate.client.spring.ClientBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class ClientTuning {
  @Bean
  ClientBuilderCustomizer twoThreads() {
    return builder -> builder.ioThreads(2);
  }
}
