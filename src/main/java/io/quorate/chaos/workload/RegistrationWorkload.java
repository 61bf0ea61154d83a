package io.quorate.chaos.workload;

import io.quorate.chaos.history.Comparison;
import io.quorate.chaos.history.KeyState;
import io.quorate.client.recipe.Registration;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Registers a key, updates its value, deletes it and revokes its lease. */
final class RegistrationWorkload extends ComebackWorkload<Registration> {
  /** One of so many steps updates the value, and one evicts the key. */
  private static final int SOMETIMES = 4;

  RegistrationWorkload(RecordingClient client, RandomGenerator random) {
    super(client, random, prefix(client));
  }

  private static String prefix(RecordingClient client) {
    return "registration/" + client.name() + "/";
  }

  @Override
  Registration start(String value) {
    return Registration.start(client.client(), prefix(client) + "key", value, TTL);
  }

  @Override
  void use(Registration registration, KeyState row) {
    if (random.nextInt(SOMETIMES) == 0) {
      // The next lists show whether it took effect.
      registration.update(nextValue());
    }
    if (random.nextInt(SOMETIMES) == 0) {
      String created = Long.toString(row.createRevision());
      client.evict(
          new Comparison(row.key(), Comparison.Field.CREATE, created), random.nextBoolean());
    }
  }

  @Override
  CompletionStage<Void> closeAsync(Registration registration) {
    return registration.closeAsync();
  }
}
