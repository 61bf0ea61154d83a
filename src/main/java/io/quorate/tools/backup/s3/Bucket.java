package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.io.UncheckedIOException;
import java.util.function.Function;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;

/** The SDK's client for one bucket, whose failures become one line for the user. Thread-safe. */
final class Bucket implements AutoCloseable {
  /** A request has failed in all its attempts. */
  static final class Failed extends BackupException {
    private static final long serialVersionUID = 1;

    private final int status;

    private Failed(String message, RuntimeException cause) {
      super(message, cause);
      this.status = Failures.status(cause);
    }

    /** The HTTP status of the last response, or 0 without one. */
    int status() {
      return status;
    }

    /** Whether the server has answered that it does not do this, now or later. */
    boolean isRefusal() {
      return status / 100 == 4 || status == Failures.NOT_IMPLEMENTED;
    }
  }

  private final S3Settings settings;
  private final S3Client client;

  Bucket(S3Options options, BackoffStrategy pauses) throws BackupException {
    SharedProfile profile = SharedProfile.inUse(options);
    this.settings = S3Settings.of(options, profile);
    HttpTransport http = new HttpTransport(new Proxies(options), settings.caFile());
    SdkClients clients = new SdkClients(settings, http, pauses);
    this.client = clients.s3(new AccessKeys(options, clients).provider(profile));
  }

  String name() {
    return settings.bucket();
  }

  /** What the keys of all objects begin with. */
  String prefix() {
    return settings.prefix();
  }

  /**
   * Makes a request, with retries. An interrupt ends it and stays set.
   *
   * @param failure what a failure means for the bucket, such as {@code cannot be listed}
   */
  <T> T call(String failure, Function<S3Client, T> request) throws BackupException {
    try {
      return request.apply(client);
    } catch (SdkException | UncheckedIOException | IllegalArgumentException e) {
      if (e instanceof AbortedException || Thread.currentThread().isInterrupted()) {
        Thread.currentThread().interrupt();
        throw new BackupException("interrupted", e);
      }
      String attempts =
          e instanceof SdkException sdk && sdk.numAttempts() != null && sdk.numAttempts() > 1
              ? " after " + sdk.numAttempts() + " attempts"
              : "";
      throw new Failed(this + " " + failure + attempts + ": " + Failures.reason(e), e);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return settings.toString();
  }
}
