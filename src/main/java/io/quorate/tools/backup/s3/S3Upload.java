package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupTarget;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Writes an object, with one request if it is small, or else as a multipart upload. Each body has a
 * {@code Content-MD5}, which Object Lock requires. Not thread-safe.
 */
final class S3Upload extends OutputStream {
  /** The size of a part, unless the object needs larger ones. */
  static final int PART_BYTES = 16 << 20;

  /** The most parts that S3 allows. */
  private static final int PARTS_MAX = 10_000;

  /** The parts of a large object, with a margin for the estimate of its size. */
  private static final int PARTS_PLANNED = PARTS_MAX - PARTS_MAX / 100;

  /** The metadata by which a write recognizes its object after a lost response. */
  private static final String WRITE_ID = "quorate-write";

  private final Bucket bucket;
  private final String key;
  private final String refused;
  private final String writeId = UUID.randomUUID().toString();
  private final byte[] part;
  private final List<CompletedPart> parts = new ArrayList<>();
  private int filled;
  private boolean isMultipart;
  private @Nullable String uploadId;

  private S3Upload(Bucket bucket, String name, int partBytes) {
    this.part = new byte[partBytes];
    this.bucket = bucket;
    this.key = bucket.prefix() + name;
    this.refused = "failed to store " + name;
  }

  /** The size of the parts of an object of about {@code bytes}; at least {@code least}. */
  static int partBytes(long bytes, int least) {
    return Math.max(least, Math.toIntExact(bytes / PARTS_PLANNED + 1));
  }

  /**
   * Writes an object. A failure or an interrupt aborts the upload. If the server has completed the
   * object by then, the write has succeeded: it is whole, and another job may already build on it.
   */
  static void write(Bucket bucket, String name, int partBytes, BackupTarget.Content content)
      throws IOException {
    S3Upload upload = new S3Upload(bucket, name, partBytes);
    boolean isAllWritten = false;
    try {
      content.writeTo(upload);
      isAllWritten = true;
      upload.finish();
    } catch (IOException | RuntimeException | Error e) {
      boolean isInterrupted = Thread.interrupted();
      try {
        upload.abort(e);
        if (!isAllWritten || !upload.isComplete()) {
          throw e;
        }
      } finally {
        if (isInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] from, int offset, int length) throws IOException {
    int done = 0;
    while (done < length) {
      if (filled == part.length) {
        sendPart();
      }
      int now = Math.min(length - done, part.length - filled);
      System.arraycopy(from, offset + done, part, filled, now);
      filled += now;
      done += now;
    }
  }

  private void finish() throws IOException {
    if (!isMultipart) {
      PutObjectRequest request =
          PutObjectRequest.builder()
              .bucket(bucket.name())
              .key(key)
              .metadata(Map.of(WRITE_ID, writeId))
              .contentMD5(Md5Utils.md5AsBase64(filledPart()))
              .build();
      bucket.call(refused, s3 -> s3.putObject(request, body()));
      return;
    }
    sendPart();
    CompleteMultipartUploadRequest request =
        CompleteMultipartUploadRequest.builder()
            .bucket(bucket.name())
            .key(key)
            .uploadId(uploadId)
            .multipartUpload(all -> all.parts(parts))
            .build();
    bucket.call(refused, s3 -> s3.completeMultipartUpload(request));
  }

  private void sendPart() throws IOException {
    if (!isMultipart) {
      isMultipart = true;
      CreateMultipartUploadRequest request =
          CreateMultipartUploadRequest.builder()
              .bucket(bucket.name())
              .key(key)
              .metadata(Map.of(WRITE_ID, writeId))
              .build();
      uploadId = bucket.call(refused, s3 -> s3.createMultipartUpload(request)).uploadId();
    }
    if (parts.size() == PARTS_MAX) {
      throw new BackupException(key + " is too large for " + bucket);
    }
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket.name())
            .key(key)
            .uploadId(uploadId)
            .partNumber(parts.size() + 1)
            .contentMD5(Md5Utils.md5AsBase64(filledPart()))
            .build();
    String tag = bucket.call(refused, s3 -> s3.uploadPart(request, body())).eTag();
    parts.add(CompletedPart.builder().partNumber(request.partNumber()).eTag(tag).build());
    filled = 0;
  }

  private ByteArrayInputStream filledPart() {
    return new ByteArrayInputStream(part, 0, filled);
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(this::filledPart, filled, "application/octet-stream");
  }

  private void abort(Throwable failure) {
    try {
      if (uploadId != null) {
        new OpenUploads(bucket).abort(key, uploadId);
      } else if (isMultipart) {
        // The response with the id has not arrived.
        new OpenUploads(bucket).abortAll(key);
      }
    } catch (BackupException left) {
      failure.addSuppressed(left);
    }
  }

  private boolean isComplete() {
    HeadObjectRequest request = HeadObjectRequest.builder().bucket(bucket.name()).key(key).build();
    try {
      return bucket.call(refused, s3 -> s3.headObject(request)).metadata().containsValue(writeId);
    } catch (BackupException e) {
      return false;
    }
  }
}
