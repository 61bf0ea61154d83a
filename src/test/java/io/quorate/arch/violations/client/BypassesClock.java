package io.quorate.arch.violations.client;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;

/** Uses the time and the timers of the machine. */
interface BypassesClock {
  static long now() {
    return System.nanoTime();
  }

  static Object later(EventLoop loop, Runnable work) {
    return loop.schedule(work, 1, TimeUnit.SECONDS);
  }
}
