package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.TestCall;
import io.quorate.proto.etcd.LeaseGrantResponse;
import io.quorate.proto.etcd.LeaseKeepAliveResponse;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.TextCalls;
import java.io.IOException;
import java.util.List;

/**
 * A client that makes one small call at a time, and must be served under any load. It has its
 * connection, its lease and its streams before the load begins.
 */
final class LightClient implements AutoCloseable {
  private final Member member;
  private final Caller caller;
  private final String prefix;
  private final long lease;
  private TestCall watch;
  private TestCall renewals;
  private int puts;

  LightClient(Member member, String token) throws IOException {
    this.member = member;
    caller = new Caller(member, token);
    prefix = "light/" + member.process.name();
    LeaseGrantResponse grant = LeaseGrantResponse.parseFrom(caller.call("LeaseGrant", "TTL: 3600"));
    lease = grant.getID();
    watch = watchFrom(grant.getHeader().getRevision() + 1);
    renewals = caller.open("LeaseKeepAlive");
  }

  private String allKeys() {
    return "key: '%1$s/' range_end: '%1$s0'".formatted(prefix);
  }

  private TestCall watchFrom(long revision) {
    String request = "create_request { %s start_revision: %d }".formatted(allKeys(), revision);
    return caller.open("Watch").send(TextCalls.encode("Watch", request));
  }

  /** Puts a new key, reads it, waits for its event, renews the lease, and checks the health. */
  void round() throws IOException {
    String key = "key: '%s/%d'".formatted(prefix, puts);
    long revision =
        PutResponse.parseFrom(caller.call("Put", key + " value: 'v'")).getHeader().getRevision();
    puts++;
    assertThat(count(key)).as("the keys with %s after its put", key).isOne();
    Caller.until("the event of " + key, () -> hasEvent(revision));
    Caller.until("a renewal", this::renew);
    Caller.until("a healthy member", () -> member.get("/health").statusCode() == 200);
  }

  /** Reads, writes a lease, and renews another one. None of this creates a revision. */
  void roundWithoutRevision() throws IOException {
    assertNoPutIsLost();
    long id = LeaseGrantResponse.parseFrom(caller.call("LeaseGrant", "TTL: 3600")).getID();
    caller.call("LeaseRevoke", "ID: " + id);
    Caller.until("a renewal", this::renew);
  }

  /** Compacts at {@code revision}, and waits until the rows are removed. */
  void compact(long revision) {
    try {
      caller.call("Compact", "physical: true revision: " + revision);
    } catch (IllegalStateException failure) {
      // An attempt that has timed out may have been applied.
      assertThat(failure).hasMessageContaining(EtcdError.COMPACTED.text());
    }
  }

  private long count(String range) throws IOException {
    return RangeResponse.parseFrom(caller.call("Range", range)).getCount();
  }

  private boolean hasEvent(long revision) throws IOException {
    List<byte[]> all = watch.messages();
    WatchResponse last =
        WatchResponse.parseFrom(all.isEmpty() ? new byte[0] : all.get(all.size() - 1));
    if (last.getCanceled() || watch.isOver()) {
      Status canceled = Status.CANCELLED.withDescription(last.toString());
      assertThat(caller.succeeded("Watch", last.getCanceled() ? canceled : watch.status()))
          .as("the watch has ended without an error")
          .isFalse();
      watch.cancel();
      watch = watchFrom(revision);
    }
    return last.getEventsList().stream().anyMatch(e -> e.getKv().getModRevision() >= revision);
  }

  private boolean renew() throws IOException {
    int before = renewals.messages().size();
    renewals.send(TextCalls.encode("LeaseKeepAlive", "ID: " + lease));
    Caller.until("a renewal", () -> renewals.isOver() || renewals.messages().size() > before);
    if (renewals.isOver()) {
      caller.succeeded("LeaseKeepAlive", renewals.status());
      renewals = caller.open("LeaseKeepAlive");
      return false;
    }
    long ttl = LeaseKeepAliveResponse.parseFrom(renewals.messages().get(before)).getTTL();
    assertThat(ttl).as("the TTL of a renewed lease").isPositive();
    return true;
  }

  void assertNoPutIsLost() throws IOException {
    assertThat(count(allKeys())).as("the keys of all acknowledged puts").isEqualTo(puts);
  }

  @Override
  public String toString() {
    return puts + " rounds with " + caller.retries() + " retries";
  }

  @Override
  public void close() {
    caller.close();
  }
}
