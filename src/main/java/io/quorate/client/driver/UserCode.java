package io.quorate.client.driver;

import io.quorate.client.codec.CodecException;
import java.lang.System.Logger.Level;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one rule for the code of an application: handlers, listeners, codecs and functions. Whatever
 * it throws is logged with the recipe and the item, and fails only that item.
 */
public final class UserCode {
  private static final System.Logger LOG = System.getLogger("io.quorate.client");
  private static final ScopedValue<Boolean> IN_CALLBACK = ScopedValue.newInstance();

  /** What a call has returned, or else what it has thrown, and the text of that. */
  public record Outcome<T>(@Nullable T value, @Nullable Throwable failure, String reason) {}

  /** Code without a result. */
  public interface Action {
    /** May throw anything. */
    void run() throws Exception;
  }

  private UserCode() {}

  /** Calls {@code code}, which must not block. {@code item} describes it for the log. */
  public static <T> Outcome<T> call(String recipe, Supplier<String> item, Callable<T> code) {
    return guard(recipe, item, () -> ScopedValue.where(IN_CALLBACK, true).call(code::call));
  }

  /** As {@link #call}, for a listener. */
  public static void tell(String recipe, Supplier<String> item, Runnable listener) {
    var _ = call(recipe, item, Executors.callable(listener));
  }

  /** Calls a function whose failure its caller gets, so that nothing is logged. */
  public static <T extends @Nullable Object> CompletionStage<T> begin(
      Supplier<? extends CompletionStage<T>> function) {
    try {
      return Objects.requireNonNull(function.get(), "the function returned no stage");
    } catch (Throwable thrown) {
      return CompletableFuture.failedFuture(thrown);
    }
  }

  /**
   * Runs code that may block. An interrupted return is no success.
   *
   * @return the text of its failure; null if there is none
   */
  static @Nullable String block(String recipe, String item, Action code) {
    Callable<Boolean> uninterrupted =
        () -> {
          code.run();
          if (Thread.interrupted()) {
            throw new InterruptedException("it has returned with its thread interrupted");
          }
          return true;
        };
    Outcome<Boolean> outcome = guard(recipe, () -> item, uninterrupted);
    var _ = Thread.interrupted();
    return outcome.failure() == null ? null : outcome.reason();
  }

  private static <T> Outcome<T> guard(String recipe, Supplier<String> item, Callable<T> code) {
    try {
      return new Outcome<>(code.call(), null, "");
    } catch (Throwable e) {
      String text = recipe + ": " + item.get() + " has failed";
      try {
        LOG.log(Level.WARNING, text, e);
      } catch (Throwable unprintable) {
        LOG.log(Level.WARNING, text + " with " + describe(e));
      }
      Throwable cause = e instanceof CodecException ? e.getCause() : null;
      return new Outcome<>(null, e, describe(cause == null ? e : cause));
    }
  }

  /** The text of an exception of the application, whose methods are its code, too. */
  public static String describe(Throwable thrown) {
    try {
      return Objects.requireNonNull(thrown.toString());
    } catch (Throwable e) {
      return thrown.getClass().getName();
    }
  }

  /** Whether the caller is code that must not block. */
  public static boolean isInCallback() {
    return IN_CALLBACK.isBound();
  }
}
