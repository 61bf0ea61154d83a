package io.quorate.simulator.recipes;

import io.quorate.client.LeaseState;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.client.recipe.LeaderLatch;
import io.quorate.simulator.recipes.Holders.Holder;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Each program has a latch, and now and then campaigns in the same election by hand. */
final class ElectionUsers implements Users {
  private static final String NAME = Scene.ROOT + "election";

  private final Scene scene;
  private final Holders leaders;

  ElectionUsers(Scene scene) {
    this.scene = scene;
    this.leaders = new Holders(scene);
  }

  @Override
  public void act(Program program) {
    LeaderLatch latch = latchOf(program);
    switch (scene.random.nextInt(8)) {
      case 0 -> program.close(latch);
      case 1, 2 -> latch.leadership().ifPresent(it -> program.expect("resign", it.resign()));
      case 3 -> latch.leadership().ifPresent(it -> program.expect("proclaim", it.proclaim("news")));
      case 4 -> campaign(program);
      default -> {}
    }
  }

  private LeaderLatch latchOf(Program program) {
    if (program.kept(LeaderLatch.class).isEmpty()) {
      Listener listener = new Listener(program);
      program.keep(
          program.drawsSession()
              ? LeaderLatch.start(program.session, NAME, "latch", listener)
              : LeaderLatch.start(program.client, NAME, "latch", program.ttl, listener));
    }
    return program.kept(LeaderLatch.class).orElseThrow();
  }

  private void campaign(Program program) {
    CompletionStage<Leadership> campaign = Election.of(program.session, NAME).campaign("by hand");
    program.process.later(scene.upTo(3_000), () -> campaign.toCompletableFuture().cancel(false));
    program.onSuccess(
        "campaign",
        campaign,
        leadership -> {
          leads(program, leadership);
          program.process.later(
              scene.upTo(300), () -> program.expect("resign", leadership.resign()));
        });
  }

  private void leads(Program program, Leadership it) {
    leaders.add(new Holder(program, 1, it.key(), it.fence(), it::isHeld));
  }

  @Override
  public void settle(Program program) {
    latchOf(program);
  }

  @Override
  public void addMissing(List<Program> running, List<String> missing) {
    long leading =
        running.stream()
            .filter(it -> it.kept(LeaderLatch.class).filter(LeaderLatch::isLeader).isPresent())
            .count();
    int candidates = scene.model.pairs(NAME).size();
    if (leading != 1 || candidates != running.size()) {
      missing.add(
          "%d latches have %d keys and %d leaders".formatted(running.size(), candidates, leading));
    }
  }

  private final class Listener implements LeaderLatch.Listener {
    private final Program program;
    private boolean leads;

    Listener(Program program) {
      this.program = program;
    }

    @Override
    public void gained(Leadership leadership) {
      leads(program, leadership);
      if (!scene.isCalm() && scene.random.chance(100)) {
        program.expect("resign", leadership.resign());
      }
      change(true);
    }

    @Override
    public void lost(LeaseState.Lost how) {
      change(false);
    }

    private void change(boolean now) {
      scene.check(leads != now, "the gains and losses of %s do not alternate", program);
      leads = now;
      if (!scene.isCalm() && program.isRunning() && scene.random.chance(100)) {
        program.kept(LeaderLatch.class).ifPresent(program::close);
      }
      scene.mayThrow(200);
    }
  }
}
