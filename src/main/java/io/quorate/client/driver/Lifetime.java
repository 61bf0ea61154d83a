package io.quorate.client.driver;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The one way to end. Lifetimes form a tree, and each ends once, with a cause unless its work is
 * done. Its children end with it, and then its hooks run. Its clean-ups may take time: they follow
 * those of its children, the last one first, as in a try-with-resources statement.
 *
 * <p>Only for steps of the {@link Driver}, except for {@link #isOpen} and {@link #cause}.
 */
public abstract sealed class Lifetime permits Scope {
  /** Work that follows the end. */
  public interface CleanUp {
    /** Must call {@code done} once, with the failure if there is one. */
    void run(Consumer<@Nullable Throwable> done);
  }

  private final @Nullable Lifetime parent;
  private final Consumer<Throwable> onFailure;

  /** Those that have not finished. */
  private final Set<Lifetime> children = new LinkedHashSet<>();

  private final List<Consumer<@Nullable Throwable>> hooks = new ArrayList<>();
  private final List<CleanUp> cleanUps = new ArrayList<>();
  private final List<Consumer<@Nullable Throwable>> finishers = new ArrayList<>();
  private volatile @Nullable Throwable cause;
  private volatile State state = State.OPEN;
  private @Nullable Throwable cleanUpFailure;

  private enum State {
    OPEN,
    ENDING,
    AWAITING_CHILDREN,
    CLEANING_UP,
    FINISHED
  }

  /** The child of a lifetime that has ended has ended, too. */
  Lifetime(@Nullable Lifetime parent, Consumer<Throwable> onFailure) {
    this.parent = parent;
    this.onFailure = onFailure;
    if (parent != null && parent.isOpen()) {
      parent.children.add(this);
    } else if (parent != null) {
      cause = parent.cause;
      state = State.FINISHED;
    }
  }

  /** Whether it has not ended. Thread-safe. */
  public final boolean isOpen() {
    return state == State.OPEN;
  }

  /** Whether it has ended, and has cleaned up. */
  public final boolean isFinished() {
    return state == State.FINISHED;
  }

  /** Why it has ended; null if it has not, or if its work was done. Thread-safe. */
  public final @Nullable Throwable cause() {
    return cause;
  }

  /** Ends it, because its work is done or no longer wanted. */
  public final void end() {
    endWith(null);
  }

  /** Ends it, and passes the failure to whoever has opened it. */
  public final void fail(Throwable why) {
    if (isOpen()) {
      endWith(why);
      onFailure.accept(why);
    }
  }

  /** Ends it as another has ended. */
  public final void endAs(@Nullable Throwable why) {
    if (why == null) {
      end();
    } else {
      fail(why);
    }
  }

  private void endWith(@Nullable Throwable why) {
    if (!isOpen()) {
      return;
    }
    cause = why;
    state = State.ENDING;
    List.copyOf(children).forEach(child -> child.endWith(why));
    hooks.forEach(hook -> hook.accept(why));
    hooks.clear();
    state = State.AWAITING_CHILDREN;
    cleanUpIfDue();
  }

  private void cleanUpIfDue() {
    if (state == State.AWAITING_CHILDREN && children.isEmpty()) {
      state = State.CLEANING_UP;
      cleanUpNext(null);
    }
  }

  private void cleanUpNext(@Nullable Throwable failure) {
    cleanUpFailure = cleanUpFailure == null ? failure : cleanUpFailure;
    if (!cleanUps.isEmpty()) {
      cleanUps.removeLast().run(this::cleanUpNext);
      return;
    }
    state = State.FINISHED;
    finishers.forEach(finisher -> finisher.accept(cleanUpFailure));
    finishers.clear();
    if (parent != null) {
      parent.children.remove(this);
      if (!parent.isOpen() && parent.cleanUpFailure == null) {
        parent.cleanUpFailure = cleanUpFailure;
      }
      parent.cleanUpIfDue();
    }
  }

  /** Passes the cause to {@code hook} at the end; at once if that has come. */
  public final void onEnd(Consumer<@Nullable Throwable> hook) {
    if (isOpen()) {
      hooks.add(hook);
    } else {
      hook.accept(cause);
    }
  }

  /** Adds a clean-up, which runs at once if the end has come. */
  public final void cleanUpWith(CleanUp cleanUp) {
    if (isOpen()) {
      cleanUps.add(cleanUp);
    } else {
      cleanUp.run(_ -> {});
    }
  }

  /** Calls {@code finisher} after the clean-ups, with the first failure among them. */
  public final void onFinished(Consumer<@Nullable Throwable> finisher) {
    if (isFinished()) {
      finisher.accept(cleanUpFailure);
    } else {
      finishers.add(finisher);
    }
  }
}
