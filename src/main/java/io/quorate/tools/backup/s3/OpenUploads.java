package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListPartsRequest;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.Part;

/** The multipart uploads of a bucket that are neither complete nor aborted. */
final class OpenUploads {
  /** The most pages of uploads that are considered, of usually 1,000 each. */
  private static final int PAGES_MAX = 20;

  private final Bucket bucket;

  OpenUploads(Bucket bucket) {
    this.bucket = bucket;
  }

  /** Aborts an upload, if it is open. */
  void abort(String key, String id) throws BackupException {
    try {
      bucket.call(
          "failed to abort the upload of " + key,
          s3 -> s3.abortMultipartUpload(to -> to.bucket(bucket.name()).key(key).uploadId(id)));
    } catch (Bucket.Failed e) {
      if (e.status() != Failures.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Aborts all uploads of one object. */
  void abortAll(String key) throws BackupException {
    for (MultipartUpload upload : list(key, key::equals)) {
      abort(key, upload.uploadId());
    }
  }

  /**
   * Aborts the uploads of chosen keys that have been idle from before {@code since}. A backup needs
   * neither the permissions for this nor a server that supports it, so refusals are no failure.
   */
  void abortIdle(Instant since, Predicate<String> isChosen, Consumer<String> aborted)
      throws BackupException {
    try {
      List<MultipartUpload> uploads = list(bucket.prefix(), isChosen);
      if (uploads.isEmpty() && !bucket.prefix().isEmpty()) {
        // MinIO takes a prefix for a whole key.
        uploads = list("", isChosen);
      }
      for (MultipartUpload upload : uploads) {
        if (isIdle(upload, since)) {
          abort(upload.key(), upload.uploadId());
          aborted.accept(upload.key());
        }
      }
    } catch (Bucket.Failed e) {
      if (!e.isRefusal()) {
        throw e;
      }
    }
  }

  private List<MultipartUpload> list(String prefix, Predicate<String> isChosen)
      throws BackupException {
    List<MultipartUpload> uploads = new ArrayList<>();
    ListMultipartUploadsRequest.Builder request =
        ListMultipartUploadsRequest.builder().bucket(bucket.name()).prefix(prefix);
    for (int pages = 0; pages < PAGES_MAX; pages++) {
      ListMultipartUploadsResponse page =
          bucket.call("failed to list its uploads", s3 -> s3.listMultipartUploads(request.build()));
      page.uploads().stream().filter(upload -> isChosen.test(upload.key())).forEach(uploads::add);
      if (!Boolean.TRUE.equals(page.isTruncated())) {
        break;
      }
      request.keyMarker(page.nextKeyMarker()).uploadIdMarker(page.nextUploadIdMarker());
    }
    return uploads;
  }

  /** Whether an upload has a known time, and none that is recent; SeaweedFS omits its beginning. */
  private boolean isIdle(MultipartUpload upload, Instant since) throws BackupException {
    Instant begin = upload.initiated();
    if (begin != null && !begin.isBefore(since)) {
      return false;
    }
    return Stream.concat(Stream.ofNullable(begin), partTimes(upload).stream())
        .max(Instant::compareTo)
        .filter(since::isAfter)
        .isPresent();
  }

  /** When the parts of an upload have arrived; none if the server does not tell. */
  private List<Instant> partTimes(MultipartUpload upload) throws BackupException {
    ListPartsRequest request =
        ListPartsRequest.builder()
            .bucket(bucket.name())
            .key(upload.key())
            .uploadId(upload.uploadId())
            .build();
    try {
      return bucket.call(
          "failed to list the upload of " + upload.key(),
          s3 ->
              s3.listPartsPaginator(request).stream()
                  .limit(PAGES_MAX)
                  .flatMap(page -> page.parts().stream())
                  .map(Part::lastModified)
                  .filter(Objects::nonNull)
                  .toList());
    } catch (Bucket.Failed e) {
      if (!e.isRefusal()) {
        throw e;
      }
      return List.of();
    }
  }
}
