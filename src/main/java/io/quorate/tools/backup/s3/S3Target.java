package io.quorate.tools.backup.s3;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupTarget;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A bucket, with one object for each part. */
public final class S3Target implements BackupTarget {
  /** The most pages of a listing, of usually 1,000 objects each. */
  private static final int PAGES_MAX = 10_000;

  private final Bucket bucket;
  private final int partBytes;

  S3Target(S3Options options, BackoffStrategy pauses, int partBytes) throws BackupException {
    this.partBytes = partBytes;
    this.bucket = new Bucket(options, pauses);
  }

  /** Uses the bucket of {@code options}, which exists. Sends no request yet. */
  public static BackupTarget open(S3Options options) throws BackupException {
    return new S3Target(options, SdkClients.PAUSES, S3Upload.PART_BYTES);
  }

  @Override
  public List<String> names() throws BackupException {
    return names("", "");
  }

  @Override
  public List<String> names(String prefix, String after) throws BackupException {
    return List.copyOf(list(prefix, after).keySet());
  }

  @Override
  public Map<String, Long> sizes(String prefix) throws BackupException {
    return list(prefix, "");
  }

  /** Fails unless the listing is whole, since a missing name would hide the newest backups. */
  private Map<String, Long> list(String prefix, String after) throws BackupException {
    Map<String, Long> sizes = new LinkedHashMap<>();
    Set<String> tokens = new HashSet<>();
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder().bucket(bucket.name()).delimiter("/");
    request.prefix(bucket.prefix() + prefix);
    if (!after.isEmpty()) {
      request.startAfter(bucket.prefix() + after);
    }
    while (tokens.size() < PAGES_MAX) {
      ListObjectsV2Response page =
          bucket.call("cannot be listed", s3 -> s3.listObjectsV2(request.build()));
      if (page.isTruncated() == null && page.name() == null) {
        throw notListed("the response is not an S3 listing");
      }
      for (S3Object object : page.contents()) {
        String name = nameOf(object.key());
        if (isOwn(object.key()) && name.startsWith(prefix) && name.compareTo(after) > 0) {
          sizes.put(name, Objects.requireNonNullElse(object.size(), 0L));
        }
      }
      String next = page.nextContinuationToken();
      boolean hasNext = next != null && !next.isEmpty();
      if (page.isTruncated() == null ? !hasNext : !page.isTruncated()) {
        return sizes;
      }
      if (!hasNext || !tokens.add(next)) {
        throw notListed("the listing is truncated, and has no continuation token");
      }
      request.continuationToken(next);
    }
    throw notListed("it has more than " + PAGES_MAX + " pages");
  }

  @Override
  public void write(String name, Content content) throws IOException {
    try {
      S3Upload.write(bucket, name, S3Upload.partBytes(content.bytes(), partBytes), content);
    } catch (Bucket.Failed e) {
      throw new BackupException.NotStored(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public InputStream read(String name) throws BackupException {
    return new S3Download(bucket, name);
  }

  @Override
  public void delete(String name) throws BackupException {
    try {
      bucket.call(
          "failed to delete " + name,
          s3 -> s3.deleteObject(to -> to.bucket(bucket.name()).key(bucket.prefix() + name)));
    } catch (Bucket.Failed e) {
      if (e.status() != Failures.NOT_FOUND) {
        throw e;
      }
    }
  }

  @Override
  public void deleteUnfinished(Instant since, Consumer<String> deleted) throws BackupException {
    new OpenUploads(bucket)
        .abortIdle(since, key -> isOwn(key) && BackupPart.parse(nameOf(key)).isPresent(), deleted);
  }

  @Override
  public void close() {
    bucket.close();
  }

  @Override
  public String toString() {
    return bucket.toString();
  }

  private boolean isOwn(String key) {
    return (bucket.prefix() + nameOf(key)).equals(key);
  }

  private static String nameOf(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  private BackupException notListed(String why) {
    return new BackupException(bucket + " cannot be listed: " + why);
  }
}
