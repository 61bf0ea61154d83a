package io.quorate.client.recipe;

import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState;
import io.quorate.client.recipe.core.Lock;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Why a recipe failed, if the reason is not a failed call. The subclass tells the caller how to
 * proceed; the message is for humans.
 */
public abstract class RecipeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  RecipeException(String message) {
    super(message);
  }

  /**
   * The lease was lost or the key was deleted, so the lock or leadership belongs to another
   * program. The requested operation had no effect, unless it is a function that {@link
   * DistributedLock#withLock(java.util.function.Function)} had called before the loss.
   */
  public static final class Lost extends RecipeException {
    private static final long serialVersionUID = 1;

    private final LeaseState.Reason reason;

    /** Creates an exception with the reason for the loss. */
    public Lost(LeaseState.Lost how) {
      super(how.message());
      this.reason = how.reason();
    }

    /** Why the lease was lost. */
    public LeaseState.Reason reason() {
      return reason;
    }
  }

  /** The operation did not complete in time, and was abandoned. */
  public static final class TimedOut extends RecipeException {
    private static final long serialVersionUID = 1;

    /** {@code what} did not complete {@code within} that time. */
    public TimedOut(String what, Duration within) {
      this(what, within, null);
    }

    /** As {@link #TimedOut(String, Duration)}, behind {@code blocker} if that is known. */
    TimedOut(String what, Duration within, @Nullable KeyValue blocker) {
      super(
          what
              + " timed out after "
              + within
              + (blocker == null ? "" : ", behind " + Lock.describe(blocker)));
    }
  }

  /**
   * Other programs changed the keys that the transaction had read, in each attempt. Nothing was
   * written.
   */
  public static final class Conflict extends RecipeException {
    private static final long serialVersionUID = 1;

    private final int attempts;

    /** Creates an exception after {@code attempts}. */
    public Conflict(int attempts) {
      super("the transaction conflicted with others in all " + attempts + " attempts");
      this.attempts = attempts;
    }

    /** The number of attempts. */
    public int attempts() {
      return attempts;
    }
  }

  /**
   * The oldest contender for a {@link DistributedSemaphore} has another number of permits, or uses
   * the name for another kind of lock. No permit was acquired.
   */
  public static final class PermitMismatch extends RecipeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception that names the {@code oldest} contender. */
    public PermitMismatch(String name, int permits, KeyValue oldest) {
      super(
          "semaphore "
              + name
              + " was requested with "
              + permits
              + " permits, but its oldest contender "
              + oldest.key()
              + (oldest.valueText().matches("[0-9]{1,9}")
                  ? " has " + oldest.valueText()
                  : " is no semaphore"));
    }
  }

  /** Too many calls are already waiting. */
  public static final class Crowded extends RecipeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception; {@code waiting} is the limit. */
    public Crowded(int waiting) {
      super("" + waiting + " are already waiting, which is the limit");
    }
  }

  /** The object was closed before the operation completed. */
  public static final class Closed extends RecipeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception; {@code what} was closed. */
    public Closed(String what) {
      super(what + " is closed");
    }
  }
}
