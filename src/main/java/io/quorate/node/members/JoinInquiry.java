package io.quorate.node.members;

import io.quorate.base.Bytes;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.threads.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Asks peers for the members of their cluster until one answers, for a member that cannot start
 * without them. Each peer is asked at its own pace, so that a silent one delays no other. Logs why
 * a peer did not answer, and again whenever the reason changes. Thread-safe.
 */
public final class JoinInquiry implements AutoCloseable {
  /** The pause before a peer is asked again. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private static final Logger LOG = FieldLogger.of(JoinInquiry.class);

  private final List<String> peerUrls;
  private final MembersClient client;
  private final Map<String, String> reasons = new ConcurrentHashMap<>();
  private final CompletableFuture<ClusterMembers> answer = new CompletableFuture<>();

  /** An inquiry at {@code peerUrls}. */
  public JoinInquiry(List<String> peerUrls, MembersClient client) {
    this.peerUrls = List.copyOf(peerUrls);
    this.client = client;
  }

  /**
   * Begins to ask; to be called once.
   *
   * @return the first answer; fails with a {@code TimeoutException} after {@code within}
   */
  public CompletableFuture<ClusterMembers> start(Duration within) {
    peerUrls.forEach(this::ask);
    return answer.orTimeout(peerUrls.isEmpty() ? 0 : within.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Why each peer has not answered the last time, in one line. */
  public String reasons() {
    return peerUrls.isEmpty()
        ? "no other member is listed"
        : peerUrls.stream()
            .map(url -> url + ": " + reasons.getOrDefault(url, "no response"))
            .collect(Collectors.joining("; "));
  }

  /** Stops asking. */
  @Override
  public void close() {
    answer.cancel(false);
  }

  private void ask(String url) {
    if (!answer.isDone()) {
      client
          .request(url, Bytes.EMPTY)
          .thenAccept(answer::complete)
          .exceptionally(failure -> {
            onFailure(url, failure);
            return null;
          });
    }
  }

  private void onFailure(String url, Throwable failure) {
    if (answer.isDone()) {
      return;
    }
    String reason = String.valueOf(Failures.unwrap(failure).getMessage());
    if (!reason.equals(reasons.put(url, reason))) {
      LOG.atWarn()
          .addKeyValue("address", url)
          .addKeyValue("error", reason)
          .log("failed to get cluster response");
    }
    CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> ask(url));
  }
}
