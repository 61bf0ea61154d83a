package io.quorate.compat.jetcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Writes with jetcd's defaults until its input ends. See {@code ClientFailoverIT}. */
public final class Failover {
  private static final long TIMEOUT_MILLIS = 3_000;
  private static final long PAUSE_MILLIS = 100;

  private Failover() {}

  public static void main(String[] args) throws InterruptedException {
    Thread input = new Thread(Failover::readInput);
    input.start();
    Client client = Client.builder().endpoints(args[0].split(",")).build();
    for (int i = 0; input.isAlive(); i++) {
      ByteSequence key = ByteSequence.from("once/jetcd/" + i, StandardCharsets.UTF_8);
      long begin = System.currentTimeMillis();
      String outcome = "ok";
      try {
        client.getKVClient().put(key, key).get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException e) {
        outcome = e.toString();
      }
      long millis = System.currentTimeMillis() - begin;
      System.out.println("call jetcd " + begin + " " + millis + " " + outcome);
      Thread.sleep(PAUSE_MILLIS);
    }
    System.exit(0);
  }

  private static void readInput() {
    try {
      System.in.readAllBytes();
    } catch (IOException e) {
      e.printStackTrace();
    }
  }
}
