package io.quorate.server;

import io.quorate.platform.files.UnixDatagrams;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;

/**
 * The service manager that has started this process, such as systemd for a unit with {@code
 * Type=notify}. It learns when the member is ready and when it stops, by datagrams to the socket in
 * {@code NOTIFY_SOCKET}, as described in sd_notify(3). Without that variable nothing happens.
 */
final class ServiceManager {
  private static final Logger LOG = FieldLogger.of(ServiceManager.class);

  private final String socket;

  /** The service manager that {@code env}, the environment of this process, names. */
  ServiceManager(Map<String, String> env) {
    this.socket = env.getOrDefault("NOTIFY_SOCKET", "");
  }

  /** The member answers its clients. */
  void ready() {
    send("READY=1");
  }

  /** The start has made progress, and must not be ended within {@code time}. */
  void extendTimeout(Duration time) {
    // A failure is reported when the member is ready, instead of every second.
    if (!socket.isEmpty()) {
      trySend("EXTEND_TIMEOUT_USEC=" + time.toMillis() * 1_000);
    }
  }

  /** The member has begun to stop. */
  void stopping() {
    send("STOPPING=1");
  }

  private void send(String state) {
    if (socket.isEmpty()) {
      return;
    }
    String refused = trySend(state);
    if (refused.isEmpty()) {
      LOG.atDebug().addKeyValue("state", state).log("notified the service manager");
    } else {
      warn(state, refused);
    }
  }

  private void warn(String state, String reason) {
    LOG.atWarn()
        .addKeyValue("state", state)
        .addKeyValue("socket", socket)
        .addKeyValue("reason", reason)
        .log("cannot notify the service manager");
  }

  /** Sends {@code state}; returns why that failed, empty if it succeeded. */
  String trySend(String state) {
    try (UnixDatagrams manager = UnixDatagrams.to(socket)) {
      manager.send(state.getBytes(StandardCharsets.US_ASCII));
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (RuntimeException | LinkageError e) {
      // Without native access the member serves nevertheless.
      return e.toString();
    }
  }
}
