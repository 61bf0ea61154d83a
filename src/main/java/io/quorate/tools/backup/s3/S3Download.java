package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Reads an object range by range, so that a lost connection costs one of them. */
final class S3Download extends InputStream {
  /** Most readers want only the head of a part, so the ranges begin short and grow. */
  private static final int FIRST_RANGE_BYTES = 64 << 10;

  private static final int RANGE_GROWTH = 16;
  private static final int RANGE_BYTES_MAX = 8 << 20;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18}|\\*)");

  private final Bucket bucket;
  private final String name;
  private byte[] range = new byte[0];
  private int at;
  private long next;
  private boolean isLast;

  S3Download(Bucket bucket, String name) throws BackupException {
    this.bucket = bucket;
    this.name = name;
    readRange();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    if (at == range.length && !isLast) {
      readRange();
    }
    if (at == range.length) {
      return length == 0 ? 0 : -1;
    }
    int now = Math.min(length, range.length - at);
    System.arraycopy(range, at, to, offset, now);
    at += now;
    return now;
  }

  private void readRange() throws BackupException {
    long length = Math.min(Math.max(FIRST_RANGE_BYTES, next * RANGE_GROWTH), RANGE_BYTES_MAX);
    GetObjectRequest request =
        GetObjectRequest.builder()
            .bucket(bucket.name())
            .key(bucket.prefix() + name)
            .range("bytes=" + next + "-" + (next + length - 1))
            .build();
    try {
      accept(bucket.call("failed to return " + name, s3 -> s3.getObjectAsBytes(request)));
    } catch (Bucket.Failed e) {
      if (e.status() != RANGE_NOT_SATISFIABLE) {
        throw e;
      }
      isLast = true;
    }
  }

  /** A server that ignores ranges sends the whole object, which will do for the first one. */
  private void accept(ResponseBytes<GetObjectResponse> response) throws BackupException {
    Matcher sent = RANGE.matcher(String.valueOf(response.response().contentRange()));
    boolean isWhole = !sent.matches();
    long begin = isWhole ? 0 : Long.parseLong(sent.group(1));
    if (begin != next) {
      throw new BackupException(
          "%s returned %s from byte %d instead of %d".formatted(bucket, name, begin, next));
    }
    range = response.asByteArrayUnsafe();
    at = 0;
    next += range.length;
    isLast = isWhole || sent.group(2).equals(Long.toString(next));
  }
}
