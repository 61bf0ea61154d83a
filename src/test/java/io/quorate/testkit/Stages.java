package io.quorate.testkit;

import io.quorate.base.WaitLimit;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for completion stages, at most {@link WaitLimit#MAX}. */
public final class Stages {
  private Stages() {}

  /** Returns the result of a stage. */
  public static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(WaitLimit.SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError("not done within " + WaitLimit.SECONDS + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Returns the failure of a stage. */
  public static Throwable failure(CompletionStage<?> stage) {
    return get(
        stage.handle((done, failure) -> {
          if (failure == null) {
            throw new AssertionError("did not fail, but completed with " + done);
          }
          return failure;
        }));
  }
}
