package io.quorate.tools.backup.s3;

import static io.quorate.tools.backup.s3.S3TargetTest.PART;
import static io.quorate.tools.backup.s3.S3TargetTest.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.utl.UtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** Against a real server. */
@Tag("tools")
class S3ServerTest {
  private static final String BUCKET = BucketStandIn.BUCKET;
  private static final byte[] LARGE = S3TargetTest.random(S3Upload.PART_BYTES + 5);

  @TempDir static Path folder;
  private static SeaweedFs server;
  private static String endpoint;
  private static Bucket bucket;

  @BeforeAll
  static void start() throws Exception {
    server = new SeaweedFs(folder);
    server.awaitBucket();
    endpoint = server.endpoint;
    bucket = new Bucket(options("").build(), SdkClients.PAUSES);
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.close();
    }
  }

  private static TestOptions options(String prefix) {
    TestOptions options = new TestOptions(endpoint, folder).withKey();
    options.target = "s3://" + BUCKET + "/" + prefix;
    return options;
  }

  private static List<String> uploads(String prefix) throws IOException {
    return bucket
        .call("", s3 -> s3.listMultipartUploads(of -> of.bucket(BUCKET)))
        .uploads()
        .stream()
        .map(MultipartUpload::key)
        .filter(key -> key.startsWith(prefix))
        .toList();
  }

  @Test
  void keepsSmallAndLargeObjects() throws Exception {
    BackupTarget target = S3Target.open(options("a b+ä").build());
    target.write("small", out -> out.write(LARGE, 0, 100));
    target.write("large", out -> out.write(LARGE));
    assertThat(target.names()).containsExactlyInAnyOrder("small", "large");
    assertThat(read(target, "small")).isEqualTo(Arrays.copyOf(LARGE, 100));
    assertThat(Arrays.equals(read(target, "large"), LARGE)).isTrue();
    target.delete("large");
    assertThat(target.names()).containsExactly("small");
  }

  @Test
  void refusesAWrongKeyAndAMissingBucket() throws Exception {
    assertThatThrownBy(options("").with("AWS_SECRET_ACCESS_KEY", "x").open()::names)
        .hasMessageContaining("cannot be listed: HTTP status 403 SignatureDoesNotMatch");
    TestOptions none = options("");
    none.target = "s3://none";
    assertThatThrownBy(none.open()::names)
        .hasMessageContaining("cannot be listed: HTTP status 404 NoSuchBucket");
  }

  @Test
  void interruptOfOneJobLeavesNothingAndSparesAnother() throws Exception {
    BackupTarget first = S3Target.open(options("two").build());
    BackupTarget second = S3Target.open(options("two").build());
    BackupTarget.Content interrupted =
        out -> {
          out.write(LARGE);
          assertThat(uploads("two/")).hasSize(2);
          Thread.currentThread().interrupt();
        };
    first.write(
        PART,
        out -> {
          out.write(LARGE);
          assertThatThrownBy(() -> second.write("other", interrupted)).hasMessage("interrupted");
          assertThat(Thread.interrupted()).isTrue();
          second.deleteUnfinished(Instant.now().minus(Duration.ofDays(1)), name -> {});
          assertThat(uploads("two/")).containsExactly("two/" + PART);
        });
    assertThat(second.names()).containsExactly(PART);
    assertThat(uploads("two/")).isEmpty();
  }

  @Test
  void abortsTheUploadOfAKilledJob() throws Exception {
    String key = "killed/" + PART;
    String id =
        bucket
            .call("", s3 -> s3.createMultipartUpload(to -> to.bucket(BUCKET).key(key)))
            .uploadId();
    bucket.call(
        "",
        s3 ->
            s3.uploadPart(
                to -> to.bucket(BUCKET).key(key).uploadId(id).partNumber(1),
                RequestBody.fromString("half")));
    assertThat(uploads(key)).hasSize(1);
    S3Target.open(options("killed").build())
        .deleteUnfinished(Instant.now().plusSeconds(60), name -> {});
    assertThat(uploads(key)).isEmpty();
  }

  @Nested
  @QuorateTest
  class WithACluster {
    private final String prefix = UUID.randomUUID().toString();

    private List<String> arguments(String... args) throws IOException {
      String key = "aws_access_key_id = variable\naws_secret_access_key = a/secret+key\n";
      List<String> all = new ArrayList<>(List.of("backup"));
      all.addAll(List.of(args));
      all.addAll(List.of("--target=s3://" + BUCKET + "/" + prefix, "--s3-endpoint=" + endpoint));
      all.add("--s3-credentials-file=" + Files.writeString(folder.resolve("key"), key));
      return all;
    }

    private String backup(String... args) throws IOException {
      return UtlRun.ok(arguments(args).toArray(String[]::new));
    }

    @Test
    void backsUpAndRestores(Quorate quorate, Client client) throws Exception {
      long revision = 0;
      for (String value : List.of("base", "changes")) {
        revision = client.put("k", value).toCompletableFuture().join().revision();
        assertThat(backup("--endpoints=" + quorate.endpoints().get(0))).contains("." + value);
      }
      backup("verify");
      assertThat(backup("restore", "--data-dir=" + folder.resolve("restored")))
          .contains("revision " + revision);
    }
  }
}
