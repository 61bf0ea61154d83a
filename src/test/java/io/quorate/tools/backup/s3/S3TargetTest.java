package io.quorate.tools.backup.s3;

import static io.quorate.tools.backup.s3.BucketStandIn.Response.error;
import static io.quorate.tools.backup.s3.BucketStandIn.tag;
import static io.quorate.tools.backup.s3.BucketStandIn.xml;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.s3.BucketStandIn.Call;
import io.quorate.tools.backup.s3.BucketStandIn.Response;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class S3TargetTest {
  /** The name of a part. */
  static final String PART = "a367b9ce707c9967-20261224T020000000Z-41230.base";

  /** The content of two parts of an upload. */
  private static final byte[] LARGE = random(TestOptions.PART_BYTES + 5);

  private final BucketStandIn bucket = new BucketStandIn();
  private final TestOptions options;
  private final S3Target target;

  S3TargetTest(@TempDir Path home) throws IOException {
    options = new TestOptions(bucket.url(), home).withKey();
    target = options.open();
  }

  @AfterEach
  void stop() {
    Thread.interrupted();
    target.close();
    bucket.close();
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  static byte[] read(BackupTarget target, String name) throws IOException {
    try (InputStream in = target.read(name)) {
      return in.readAllBytes();
    }
  }

  private void writeLarge() throws IOException {
    target.write("large", out -> out.write(LARGE));
  }

  private void assertLargeIsWhole() {
    assertThat(bucket.objects.get("p/large")).isEqualTo(LARGE);
    assertThat(bucket.uploads).isEmpty();
  }

  private void assertNothingIsLeft() {
    assertThat(bucket.objects.keySet()).isEmpty();
    assertThat(bucket.uploads).isEmpty();
  }

  @Test
  void readsAllPagesOfAList() throws Exception {
    List<String> names = List.of("a", "b", "c", "d", "e");
    for (String name : names) {
      target.write(name, out -> out.write(name.getBytes(StandardCharsets.UTF_8)));
    }
    bucket.objects.put("p/below/f", new byte[0]);
    assertThat(target.names()).isEqualTo(names);
    target.delete("c");
    target.delete("c");
    assertThat(target.names()).containsExactly("a", "b", "d", "e");
  }

  @Test
  void asksOnlyForTheNamesThatItNeeds() throws Exception {
    for (String name : List.of("a1", "b1", "b2", "b3", "b4", "b5", "c1", "c2")) {
      bucket.objects.put("p/" + name, new byte[0]);
    }
    assertThat(target.names("b", "b4")).containsExactly("b5");
    assertThat(bucket.requests).hasSize(1);
  }

  @Test
  void beginsWithAShortRange() throws Exception {
    byte[] large = random(2 << 20);
    bucket.objects.put("p/large", large);
    try (InputStream in = target.read("large")) {
      in.readNBytes(1000);
    }
    assertThat(bucket.requests).hasSize(1);
    assertThat(bucket.last().header("Range")).isEqualTo("bytes=0-65535");
    assertThat(read(target, "large")).isEqualTo(large);
    assertThat(bucket.requests).hasSize(4);
  }

  @Test
  void aRefusedObjectMayMeanAFullBucket() {
    bucket.answer(Call.PUT, error(403, "QuotaExceeded"));
    assertThatThrownBy(() -> target.write("small", out -> out.write(1)))
        .isInstanceOf(BackupException.NotStored.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html><body>Welcome</body></html>", "<html><br></html>", "", "OK"})
  void otherPageIsNoEmptyBucket(String page) {
    for (int i = 0; i < SdkClients.ATTEMPTS_MAX; i++) {
      bucket.answer(Call.LIST, Response.of(200, page));
    }
    assertThatThrownBy(target::names)
        .hasMessageMatching(
            ".* cannot be listed.*: the response is not (an S3 listing|well-formed).*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<NextContinuationToken>same</NextContinuationToken>"})
  void truncatedListNeedsANewToken(String token) {
    Response page = xml("ListBucketResult", tag("IsTruncated", true) + token);
    bucket.answer(Call.LIST, page, page);
    assertThatThrownBy(target::names).hasMessageEndingWith("has no continuation token");
  }

  @Test
  void redirectNamesTheRegion() {
    byte[] body = error(301, "PermanentRedirect").body();
    bucket.answer(Call.LIST, new Response(301, Map.of("x-amz-bucket-region", "eu-west-3"), body));
    assertThatThrownBy(target::names)
        .hasMessageEndingWith("301 PermanentRedirect, no (the region of the bucket is eu-west-3)");
  }

  @Test
  void takesTheNamesThatPrivateServersAllow() throws Exception {
    options.target = "s3://Old_Backups/a b+ä/";
    options.region = "my_region";
    options.endpoint = bucket.url() + "/";
    options.open().write("x", out -> out.write(1));
    assertThat(bucket.last().path()).isEqualTo("/Old_Backups/a b+ä/x");
    options.target = "s3://backups";
    assertThat(options.open().names()).isEmpty();
    assertThat(bucket.last().header("Authorization")).contains("/my_region/s3/");
  }

  @Test
  void everyBodyHasTheChecksumThatObjectLockNeeds() throws Exception {
    target.write("empty", out -> {});
    writeLarge();
    assertThat(read(target, "empty")).isEmpty();
    assertThat(read(target, "large")).isEqualTo(LARGE);
    assertThat(bucket.requests)
        .filteredOn(request -> request.call() == Call.PUT || request.call() == Call.PART)
        .hasSize(3)
        .allMatch(request -> request.header("Content-MD5") != null)
        .allMatch(request -> request.header("x-amz-trailer") == null);
  }

  @Test
  void choosesLargerPartsForAnObjectThatWouldHaveTooMany() throws Exception {
    long claimed = 20_000L * TestOptions.PART_BYTES;
    byte[] content = random(4 * TestOptions.PART_BYTES);
    target.write("huge", BackupTarget.Content.sized(claimed, out -> out.write(content)));
    assertThat(bucket.requests(Call.PART)).hasSize(2);
    assertThat(read(target, "huge")).isEqualTo(content);
  }

  @Test
  void retriesByErrorCodeAndStatus() throws Exception {
    bucket.answer(Call.CREATE, error(503, "SlowDown"), Response.of(429, ""), Response.of(200, ""));
    bucket.answer(Call.PUT, error(400, "RequestTimeout"), Response.of(522, "<html>"));
    bucket.answer(Call.PART, error(400, "RequestTimeout"));
    bucket.once(Call.GET, request -> Response.of(500, ""));
    bucket.once(Call.GET, request -> throwLost());
    writeLarge();
    assertLargeIsWhole();
    target.write("small", out -> out.write(7));
    assertThat(read(target, "small")).containsExactly(7);
  }

  private static Response throwLost() throws IOException {
    throw new IOException("lost");
  }

  @Test
  void attemptsAreBoundedAndRefusalsAreNotRepeated() {
    bucket.answer(Call.LIST, error(403, "AccessDenied"));
    assertThatThrownBy(target::names)
        .isInstanceOf(BackupException.class)
        .hasMessage(
            "bucket backups at %s cannot be listed: HTTP status 403 AccessDenied, no",
            bucket.url());
    assertThat(bucket.requests).hasSize(1);
    for (int i = 0; i < SdkClients.ATTEMPTS_MAX; i++) {
      bucket.answer(Call.LIST, error(503, "SlowDown"));
    }
    assertThatThrownBy(target::names)
        .hasMessageEndingWith("cannot be listed after 8 attempts: HTTP status 503 SlowDown, no");
  }

  @Test
  void completesAgainUnlessTheResponseHasAResult() throws Exception {
    bucket.answer(
        Call.COMPLETE,
        error(200, "InternalError"),
        Response.of(200, "<?xml version=\"1.0\"?>\n   "),
        Response.of(200, "<CompleteMultipartUploadResult><Loc"),
        Response.of(200, "<html/>"),
        Response.of(200, ""));
    writeLarge();
    assertLargeIsWhole();
    assertThat(bucket.requests(Call.PART)).hasSize(2);
  }

  @Test
  void lostResponseOfTheCompletionIsNoFailure() throws Exception {
    bucket.once(
        Call.COMPLETE,
        request -> {
          bucket.usual(request);
          return throwLost();
        });
    writeLarge();
    assertLargeIsWhole();
  }

  @Test
  void olderObjectOfTheSameNameIsNoSuccessAndStays() throws Exception {
    target.write("small", out -> out.write(1));
    bucket.answer(Call.PUT, error(403, "AccessDenied"));
    assertThatThrownBy(() -> target.write("small", out -> out.write(2)))
        .hasMessageEndingWith("failed to store small: HTTP status 403 AccessDenied, no");
    assertThat(read(target, "small")).containsExactly(1);
  }

  @Test
  void failureLeavesNothing() {
    BackupTarget.Content content =
        out -> {
          out.write(LARGE);
          throw new BackupException("the member has gone");
        };
    assertThatThrownBy(() -> target.write("large", content)).hasMessage("the member has gone");
    assertNothingIsLeft();
    bucket.answer(Call.COMPLETE, error(400, "InvalidPart"));
    assertThatThrownBy(this::writeLarge).hasMessageContaining("InvalidPart");
    assertNothingIsLeft();
    assertThatThrownBy(() -> read(target, "large"))
        .hasMessageEndingWith("failed to return large: HTTP status 404 NoSuchKey, no");
  }

  @ParameterizedTest
  @EnumSource(names = {"CREATE", "PART", "COMPLETE"})
  void interruptOfAStalledRequestAbortsOnlyItsOwnUpload(Call stalled) {
    String other = bucket.begin("p/" + PART, Instant.now(), Instant.now());
    Thread writer = Thread.currentThread();
    bucket.once(
        stalled,
        request -> {
          if (stalled != Call.COMPLETE) {
            bucket.usual(request);
          }
          writer.interrupt();
          new CountDownLatch(1).await();
          return throwLost();
        });
    assertThatThrownBy(this::writeLarge).hasMessage("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(bucket.uploads.remove(other)).isNotNull();
    assertNothingIsLeft();
  }

  @Test
  void interruptBetweenRequestsAbortsTheUpload() {
    BackupTarget.Content content =
        out -> {
          out.write(LARGE);
          Thread.currentThread().interrupt();
        };
    assertThatThrownBy(() -> target.write("large", content)).hasMessage("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertNothingIsLeft();
  }

  @Test
  void interruptAfterTheCompletionKeepsTheWholeObject() throws Exception {
    Thread writer = Thread.currentThread();
    bucket.once(
        Call.COMPLETE,
        request -> {
          Response done = bucket.usual(request);
          writer.interrupt();
          return done;
        });
    writeLarge();
    assertThat(Thread.interrupted()).isTrue();
    assertLargeIsWhole();
  }

  @Test
  void abortsOnlyIdleUploadsOfOwnPartsWithoutAListByPrefix() throws Exception {
    Instant now = Instant.now();
    Instant old = now.minus(Duration.ofDays(2));
    List<String> kept =
        List.of(
            bucket.begin("p/" + PART, now, now),
            bucket.begin("p/" + PART, old, now),
            bucket.begin("p/foreign", old, old),
            bucket.begin("p/below/" + PART, old, old),
            bucket.begin("q/" + PART, old, old));
    bucket.begin("p/" + PART, old, old);
    List<String> aborted = new ArrayList<>();
    target.deleteUnfinished(now.minus(Duration.ofDays(1)), aborted::add);
    assertThat(aborted).containsExactly("p/" + PART);
    assertThat(bucket.uploads).containsOnlyKeys(kept);
  }

  @Test
  void backupNeedsNoPermissionToListUploads() throws Exception {
    bucket.answer(Call.LIST_UPLOADS, error(403, "AccessDenied"), error(501, "NotImplemented"));
    target.deleteUnfinished(Instant.now(), name -> {});
    target.deleteUnfinished(Instant.now(), name -> {});
    assertThat(bucket.requests).hasSize(2);
  }

  @Test
  void readsOnlyTheRangeThatItHasAskedFor() throws Exception {
    bucket.answer(Call.GET, Response.of(200, "whole"));
    assertThat(read(target, "a")).asString(StandardCharsets.UTF_8).isEqualTo("whole");
    Response first = new Response(206, Map.of("Content-Range", "bytes 0-1/4"), new byte[2]);
    Response second = new Response(206, Map.of("Content-Range", "bytes 2-3/4"), new byte[2]);
    bucket.answer(Call.GET, first, second);
    assertThat(read(target, "a")).hasSize(4);
    bucket.answer(Call.GET, first, first);
    assertThatThrownBy(() -> read(target, "a")).hasMessageEndingWith("from byte 0 instead of 2");
    bucket.answer(
        Call.GET, new Response(200, Map.of(), new byte[HttpTransport.BODY_BYTES_MAX + 1]));
    assertThatThrownBy(() -> read(target, "a")).hasMessageEndingWith("has more than 32 MiB");
  }
}
