package io.quorate.tools.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.backup.s3.BucketStandIn.Call;
import io.quorate.tools.backup.s3.BucketStandIn.Response;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher and the packed jars of the SDK, with the variables of a pod. */
@Tag("tools")
class BucketIT {
  @Test
  void utlListsABucketWithAWebIdentity(@TempDir Path home) throws Exception {
    try (BucketStandIn bucket = new BucketStandIn()) {
      bucket.answer(Call.LIST, Response.error(403, "AccessDenied"));
      ProcessBuilder utl =
          new ProcessBuilder("bin/quorate", "utl", "backup", "list", "--target=s3://backups/p");
      utl.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
      utl.environment()
          .putAll(
              new TestOptions(bucket.url(), home)
                  .with("AWS_ROLE_ARN", "arn:aws:iam::1:role/backup")
                  .with("AWS_WEB_IDENTITY_TOKEN_FILE", Files.writeString(home.resolve("t"), "t"))
                  .with("AWS_DEFAULTS_MODE", "auto")
                  .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", bucket.url())
                  .environment);
      Process process = utl.redirectErrorStream(true).start();
      assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .endsWith(
              "Error: bucket backups at %s cannot be listed: HTTP status 403 AccessDenied, no\n"
                  .formatted(bucket.url()));
      assertThat(process.waitFor()).isOne();
      assertThat(bucket.requests)
          .extracting(BucketStandIn.Request::call)
          .containsExactly(Call.STS, Call.LIST);
      assertThat(bucket.last().keyId()).isEqualTo("session-1");
    }
  }
}
