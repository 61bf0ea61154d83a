package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Interval;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The keys of a work queue. Positions and due times are microseconds, in 16 hexadecimal digits.
 *
 * <pre>
 * NAME/takers/SHARE           a consumer's place in line
 * NAME/items/claims/ID/SHARE  the claim of a job, with the consumer's lease
 * NAME/items/jobs/ID          a job; the id is its position and its producer
 * NAME/delayed/DUE/ID         a job that waits for its time
 * NAME/attempts/ID/begun      exists from a claim until the report of its outcome
 * NAME/attempts/ID/failed     its version is the number of failed attempts
 * NAME/dead/ID                a job that has failed too often
 * NAME/malformed/ID           a job that a consumer could not decode
 * NAME/reasons/ID             for both: the number of attempts, a space, and the last failure
 * </pre>
 */
public record JobKeys(String name) {
  private static final int DIGITS = 16;
  private static final Pattern NUMBER = Pattern.compile("[0-7][0-9a-f]{15}");

  /** Checks the name. */
  public JobKeys {
    Lock.checkName(name);
  }

  /** Names the queue in the log. */
  public String describe() {
    return "queue " + Bytes.utf8(name);
  }

  /** True in a transaction if none of the keys exists. */
  public static Compare isEmpty(Interval keys) {
    return new Compare.OfNumber(keys, Compare.Field.CREATE_REVISION, Compare.Is.EQUAL, 0);
  }

  /** The key in {@code keys}, which is a prefix, that ends with {@code rest}. */
  public static Bytes in(Interval keys, String rest) {
    return keys.key().concat(Bytes.utf8(rest));
  }

  /** The part of {@code key} after the prefix {@code keys}. */
  public static String restOf(Interval keys, Bytes key) {
    return key.slice(keys.key().size(), key.size()).utf8();
  }

  /** The position or due time that follows the prefix {@code keys}; -1 if there is none. */
  public static long numberOf(Interval keys, Bytes key) {
    String rest = restOf(keys, key);
    return NUMBER.matcher(rest).lookingAt() ? HexFormat.fromHexDigitsToLong(rest, 0, DIGITS) : -1;
  }

  /** A number as it appears in keys. */
  public static String digits(long number) {
    return HexFormat.of().toHexDigits(number);
  }

  private Interval below(String part) {
    return Interval.prefix(name + "/" + part);
  }

  Interval all() {
    return below("");
  }

  Interval takers() {
    return below("takers/");
  }

  /** The jobs that were offered without a delay, and have not failed. */
  public Interval jobs() {
    return below("items/jobs/");
  }

  /** The other jobs. */
  public Interval delayed() {
    return below("delayed/");
  }

  /** The key of a job that waits for {@code delay}. */
  public Bytes delayed(long nowMicros, Duration delay, String id) {
    long micros = TimeUnit.MICROSECONDS.convert(delay);
    long due = nowMicros + Math.clamp(micros, 0, Long.MAX_VALUE / 2);
    return in(delayed(), digits(due) + "/" + id);
  }

  /** The claims of all jobs. */
  public Interval claims() {
    return below("items/claims/");
  }

  Interval claimsOf(String id) {
    return below("items/claims/" + id + "/");
  }

  Interval attemptsOf(String id) {
    return below("attempts/" + id + "/");
  }

  Bytes begun(String id) {
    return in(attemptsOf(id), "begun");
  }

  Bytes failed(String id) {
    return in(attemptsOf(id), "failed");
  }

  /** The jobs that have failed too often. */
  public Interval dead() {
    return below("dead/");
  }

  /** The jobs that could not be decoded. */
  public Interval malformed() {
    return below("malformed/");
  }

  /** Why jobs are dead or malformed. */
  public Interval reasons() {
    return below("reasons/");
  }
}
