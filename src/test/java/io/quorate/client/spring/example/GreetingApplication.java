package io.quorate.client.spring.example;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The application of the examples in the manual. */
@SpringBootApplication
class GreetingApplication {}
