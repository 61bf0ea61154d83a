package io.quorate.client.recipe.core;

import io.quorate.client.KeyValue;
import io.quorate.client.driver.Patience;
import io.quorate.client.driver.Scope;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** A call that takes the next job which can be delivered, through all trouble that is not final. */
public final class Taking<T> {
  private final Shares shares;
  private final QueueSettings settings;
  private final Function<KeyValue, T> decoder;

  /** {@code decoder} is code of the application. */
  public Taking(Shares shares, QueueSettings settings, Function<KeyValue, T> decoder) {
    this.shares = shares;
    this.settings = settings;
    this.decoder = decoder;
  }

  /** The claim of the job lasts until {@code scope} ends, and ends it. */
  public void start(Scope scope, BiConsumer<JobCore, T> then) {
    scope.retry(Patience.UNLESS_FINAL, round -> take(round, then));
  }

  private void take(Scope round, BiConsumer<JobCore, T> then) {
    Scope holder = round.child();
    shares.obtain(
        holder,
        Patience.OUTAGE_OR_FULL,
        share -> Take.join(share, settings, job -> examine(round, job, then)));
  }

  private void examine(Scope round, JobCore job, BiConsumer<JobCore, T> then) {
    Runnable skip = () -> round.step(() -> take(round, then));
    job.screen(
        skip,
        () ->
            decode(
                job,
                skip,
                value -> {
                  round.commit();
                  job.scope.onEnd(round::endAs);
                  job.deliver();
                  then.accept(job, value);
                }));
  }

  private void decode(JobCore job, Runnable skip, Consumer<T> then) {
    job.scope.callBack(
        "the codec, at job " + job.describeId() + ",",
        () -> decoder.apply(job.stored),
        decoded ->
            job.scope.step(() -> {
              T value = decoded.value();
              if (value == null) {
                job.buryMalformed(decoded.reason(), skip);
              } else {
                then.accept(value);
              }
            }));
  }
}
