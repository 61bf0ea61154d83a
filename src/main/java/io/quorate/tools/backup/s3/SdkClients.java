package io.quorate.tools.backup.s3;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.sts.StsClient;

/** Makes the clients of the SDK, with every setting for which it would ask a metadata service. */
final class SdkClients {
  /** The most attempts of a request. */
  static final int ATTEMPTS_MAX = 8;

  /** The pauses between attempts; together they take some 15 seconds. */
  static final BackoffStrategy PAUSES =
      BackoffStrategy.exponentialDelayHalfJitter(Duration.ofMillis(300), Duration.ofSeconds(5));

  /** Repeats requests whose response has status 200, but no result: the SDK accepts any body. */
  private static final class ResultCheck implements ExecutionInterceptor {
    @Override
    public void afterUnmarshalling(Context.AfterUnmarshalling context, ExecutionAttributes all) {
      if ((context.response() instanceof CreateMultipartUploadResponse begun
              && begun.uploadId() == null)
          || (context.response() instanceof CompleteMultipartUploadResponse done
              && done.eTag() == null
              && done.key() == null)) {
        throw RetryableException.create("the response has no result");
      }
    }
  }

  private final S3Settings settings;
  private final SdkHttpClient http;
  private final RetryStrategy retries;

  SdkClients(S3Settings settings, SdkHttpClient http, BackoffStrategy pauses) {
    this.settings = settings;
    this.http = http;
    this.retries =
        AwsRetryStrategy.standardRetryStrategy().toBuilder()
            .maxAttempts(ATTEMPTS_MAX)
            .backoffStrategy(pauses)
            .throttlingBackoffStrategy(pauses)
            // Otherwise a long outage leaves the next backups without retries.
            .circuitBreakerEnabled(false)
            .retryOnException(Failures::isTemporary)
            .doNotRetryWhen(attempt -> Failures.isFinal(attempt.failure()))
            .build();
  }

  /**
   * A client of the bucket's server. Many servers refuse the SDK's checksums in trailers, so {@link
   * S3Upload} sends {@code Content-MD5} instead.
   */
  S3Client s3(AwsCredentialsProvider keys) {
    return configured(S3Client.builder(), settings.endpoint(), keys)
        .forcePathStyle(settings.isPathStyle())
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        .build();
  }

  /** A client of the server that issues keys for roles. */
  StsClient sts(AwsCredentialsProvider keys) {
    return configured(StsClient.builder(), settings.stsEndpoint(), keys).build();
  }

  private <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> B configured(
      B builder, Optional<URI> endpoint, AwsCredentialsProvider keys) {
    // The SDK refuses an endpoint together with the variables that choose among those of AWS.
    endpoint.ifPresent(
        url -> builder.endpointOverride(url).fipsEnabled(false).dualstackEnabled(false));
    return builder
        .httpClient(http)
        .region(Region.of(settings.region()))
        .credentialsProvider(keys)
        .defaultsMode(DefaultsMode.STANDARD)
        .overrideConfiguration(all ->
            all.defaultProfileFile(SharedProfile.NONE.files())
                .retryStrategy(retries)
                .addExecutionInterceptor(new ResultCheck()));
  }
}
