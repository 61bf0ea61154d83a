package io.quorate.client.recipe.core;

import io.quorate.client.driver.Scope;
import io.quorate.client.recipe.RecipeException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Calls that wait for a state of a recipe. */
public final class Conditions {
  /** The most calls that may wait at a time. */
  public static final int WAITING_MAX = 1_024;

  private final Map<Scope, Runnable> waiting = new LinkedHashMap<>();

  /** Runs {@code check} now and after each change, until {@code call} ends. */
  public void await(Scope call, Runnable check) {
    if (waiting.size() >= WAITING_MAX) {
      throw new RecipeException.Crowded(WAITING_MAX);
    }
    waiting.put(call, check);
    call.onEnd(_ -> waiting.remove(call));
    check.run();
  }

  void changed() {
    new LinkedHashMap<>(waiting).forEach(Scope::step);
  }
}
