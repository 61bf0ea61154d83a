package io.quorate.net.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class ReadySelectorTest {
  private static ServerSocketChannel channel() throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    channel.configureBlocking(false);
    return channel;
  }

  @Test
  void saysWhenAClosedSocketIsFree() throws Exception {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    CountDownLatch isBusy = new CountDownLatch(1);
    CompletableFuture<Void> goOn = new CompletableFuture<>();
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (ServerSocketChannel busy = channel().bind(anyPort);
        ServerSocketChannel closed = channel().bind(anyPort)) {
      ReadySelector ready = ReadySelector.start(thread);
      ready.register(closed, operations -> {});
      ready.register(
          busy,
          operations -> {
            isBusy.countDown();
            goOn.join();
          });
      ready.await(busy, SelectionKey.OP_ACCEPT);
      SocketAddress address = closed.getLocalAddress();
      SocketChannel.open(busy.getLocalAddress()).close();
      isBusy.await();
      ready.close(closed);
      CompletableFuture<Void> freed = ready.freed();
      SocketChannel.open(address).close();
      assertThat(freed).isNotDone();
      goOn.complete(null);
      Stages.get(freed);
      assertThatThrownBy(() -> SocketChannel.open(address)).isInstanceOf(ConnectException.class);
      ready.close();
    } finally {
      thread.shutdown();
    }
  }

  @Test
  void closesWhatWaitsAtItsEndAndLater() throws IOException {
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try (ServerSocketChannel before = channel();
        ServerSocketChannel after = channel()) {
      ReadySelector ready = ReadySelector.start(thread);
      ready.register(before, operations -> {});
      ready.await(before, SelectionKey.OP_ACCEPT);
      ready.close();
      assertThat(before.isOpen()).isFalse();
      assertThatThrownBy(() -> ready.register(after, operations -> {}))
          .hasMessage("the actor system has terminated");
      assertThat(after.isOpen()).isFalse();
    } finally {
      thread.shutdown();
    }
  }
}
