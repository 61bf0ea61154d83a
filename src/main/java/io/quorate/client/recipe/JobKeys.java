package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import java.util.HexFormat;

/**
 * The keys of a {@link WorkQueue}.
 *
 * <pre>
 * NAME/takers/SHARE           a consumer that waits; the oldest is the first in line
 * NAME/items/claims/ID/SHARE  the claim of a job, with the consumer's lease
 * NAME/items/jobs/ID          a job; the id is its position and its producer, in hexadecimal
 * NAME/malformed/ID           a job that a consumer could not decode
 * </pre>
 */
record JobKeys(String name) {
  private static final int POSITION_DIGITS = 16;

  static Compare isEmpty(Interval keys) {
    return new Compare.OfNumber(keys, Compare.Field.CREATE_REVISION, Compare.Is.EQUAL, 0);
  }

  Interval takers() {
    return Interval.prefix(name + "/takers/");
  }

  Bytes taker(LeaseShare share) {
    return takers().key().concat(Bytes.utf8(share.id()));
  }

  /** The jobs and their claims. */
  Interval items() {
    return Interval.prefix(name + "/items/");
  }

  Interval jobs() {
    return Interval.prefix(name + "/items/jobs/");
  }

  /** The jobs from {@code first} on. */
  Interval from(Bytes first) {
    return Interval.between(first, jobs().end());
  }

  Bytes job(long position, String producer) {
    return job(HexFormat.of().toHexDigits(position) + "-" + producer);
  }

  private Bytes job(String id) {
    return jobs().key().concat(Bytes.utf8(id));
  }

  String idOf(Bytes job) {
    return job.slice(jobs().key().size(), job.size()).utf8();
  }

  long positionOf(Bytes job) {
    String id = idOf(job);
    if (!id.matches("[0-7][0-9a-f]{15}-.*")) {
      throw new IllegalStateException(
          "key " + job + " is no job; store no data under the name of a queue");
    }
    return HexFormat.fromHexDigitsToLong(id, 0, POSITION_DIGITS);
  }

  Bytes malformed(String id) {
    return Bytes.utf8(name + "/malformed/" + id);
  }

  Interval claims() {
    return Interval.prefix(name + "/items/claims/");
  }

  Interval claimsOf(Bytes job) {
    return Interval.prefix(claims().key().concat(Bytes.utf8(idOf(job) + "/")));
  }

  Bytes claim(Bytes job, LeaseShare share) {
    return claimsOf(job).key().concat(Bytes.utf8(share.id()));
  }

  Bytes jobOf(Bytes claim) {
    String rest = claim.slice(claims().key().size(), claim.size()).utf8();
    return job(rest.substring(0, Math.max(0, rest.lastIndexOf('/'))));
  }
}
