package io.quorate.simulator.recipes;

import io.quorate.base.Bytes;
import io.quorate.client.recipe.Barrier;
import java.util.stream.LongStream;

/** Holds a barrier, releases it, and waits for it. */
final class BarrierUsers implements Users {
  private static final String NAME = Scene.ROOT + "barrier";
  private static final String RELEASE = "releasing the barrier";

  private final Scene scene;

  BarrierUsers(Scene scene) {
    this.scene = scene;
  }

  @Override
  public void act(Program program) {
    Barrier barrier = Barrier.of(program.client, NAME);
    long begin = scene.model.revision();
    switch (scene.random.nextInt(4)) {
      case 0 -> program.expect("holding the barrier", barrier.hold());
      case 1 -> program.expect(RELEASE, barrier.release());
      default ->
          program.onSuccess(
              "awaiting the barrier",
              program.impatient(barrier.await()),
              _ ->
                  scene.check(
                      !LongStream.rangeClosed(begin, scene.model.revision()).allMatch(this::isHeld),
                      "%s passes a barrier that was held throughout",
                      program));
    }
  }

  private boolean isHeld(long revision) {
    return scene.model.history().pair(Bytes.utf8(NAME), revision).isPresent();
  }

  @Override
  public void settle(Program program) {
    if (isHeld(scene.model.revision()) && !program.pending.contains(RELEASE)) {
      program.expect(RELEASE, Barrier.of(program.client, NAME).release());
    }
  }
}
