package io.quorate.embedded;

import io.quorate.client.Client;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;

/**
 * A program that uses an embedded member, and needs no library but those of the member. Its
 * arguments are the flags of the member. It reports on standard output.
 */
public final class LeanProgram {
  private LeanProgram() {}

  /** Writes a key, reads it after a restart, and requests the pages of the member. */
  public static void main(String[] flags) throws Exception {
    try (Quorate quorate = Quorate.start(QuorateOptions.defaults().withFlags(flags));
        Client client = Client.at(quorate.member().endpoint().toString()).open()) {
      client.put("k", "v").toCompletableFuture().join();
      quorate.member().stop();
      quorate.member().start();
      String value = client.get("k").toCompletableFuture().join().orElseThrow().valueText();
      for (String page : List.of("/health", "/metrics", "/fleet", "/version")) {
        URI uri = quorate.member().endpoint().resolve(page);
        HttpRequest request = HttpRequest.newBuilder(uri).build();
        int status = HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).statusCode();
        if (status != 200) {
          throw new IllegalStateException(page + " has status " + status);
        }
      }
      System.out.println("got " + value);
    } catch (QuorateException e) {
      System.out.println("refused: " + e.getMessage());
    }
  }
}
