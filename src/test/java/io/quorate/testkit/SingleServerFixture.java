package io.quorate.testkit;

import io.quorate.client.Client;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The base of client tests: one server and one client for all tests of a class. */
public abstract class SingleServerFixture {
  @TempDir public static Path folder;
  public static ServerProcess server;
  public static Client client;

  @BeforeAll
  static void openServer() {
    server = ServerProcess.start(Servers.underTest(), folder, List.of());
    client = Client.at(server.clientUrl()).open();
  }

  @AfterAll
  static void closeServer() {
    client.close();
    server.close();
  }
}
