package io.quorate.client.recipe.core;

import io.quorate.client.Lease;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One lease at a time: grants one when none is held, and revokes it when its scope ends. */
public final class SessionCore implements Shares {
  private final Scope scope;
  private final Duration ttl;
  private final boolean isShared;
  private final Map<Scope, Consumer<SessionLease>> requests = new LinkedHashMap<>();
  private @Nullable SessionLease current;
  private @Nullable Scope grant;

  /** A session whose lease any number of recipes share. */
  public SessionCore(Scope scope, Duration ttl) {
    this(scope, ttl, true);
  }

  SessionCore(Scope scope, Duration ttl, boolean isShared) {
    this.scope = scope;
    this.ttl = ttl;
    this.isShared = isShared;
    scope.cleanUpWith(done -> {
      if (grant == null) {
        close(done);
      } else {
        grant.onFinished(_ -> close(done));
      }
    });
  }

  private void close(Consumer<@Nullable Throwable> done) {
    if (current == null) {
      done.accept(null);
    } else {
      current.close(done);
    }
  }

  @Override
  public void obtain(Scope holder, Patience patience, Consumer<Share> then) {
    request(holder, patience, lease -> then.accept(lease.share(holder)));
  }

  /** Passes the lease to {@code then}. */
  public void lease(Scope caller, Consumer<Lease> then) {
    request(caller, Patience.NONE, held -> then.accept(held.lease));
  }

  private void request(Scope caller, Patience patience, Consumer<SessionLease> then) {
    caller.retry(
        patience,
        attempt -> {
          if (current != null && current.isHeld()) {
            SessionLease held = current;
            attempt.end();
            then.accept(held);
          } else {
            requests.put(attempt, then);
            attempt.onEnd(_ -> requests.remove(attempt));
            grant();
          }
        });
  }

  /** The grant outlasts the session, which must revoke a lease that arrives after its end. */
  private void grant() {
    if (grant != null) {
      return;
    }
    Scope call = scope.detached();
    grant = call;
    call.onEnd(why -> {
      grant = null;
      if (why != null) {
        List.copyOf(requests.keySet()).forEach(attempt -> attempt.fail(why));
      }
    });
    call.call(
        client -> client.lease(ttl),
        lease -> {
          SessionLease granted = new SessionLease(scope, lease, ttl, isShared);
          if (current != null) {
            // A late renewal must not revive a lease that was replaced.
            current.lose(SessionLease.UNRENEWED);
          }
          current = granted;
          call.end();
          new LinkedHashMap<>(requests)
              .forEach((attempt, then) -> attempt.succeed(() -> then.accept(granted)));
        });
  }
}
