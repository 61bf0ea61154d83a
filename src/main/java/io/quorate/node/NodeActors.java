package io.quorate.node;

import io.quorate.node.apply.ApplyActor;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.space.AutoCompactor;
import io.quorate.node.space.NoSpaceAlarmActor;
import io.quorate.node.store.Checkpointer;
import io.quorate.node.threads.Dispatchers;
import io.quorate.node.watch.WatchActor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The addresses of a member's actors. The actors refer to each other in cycles, so all are created
 * without a behavior first, and {@link #start} gives each its own.
 */
record NodeActors(
    ActorRef<RaftCommand> raft,
    ActorRef<ApplyActor.Command> apply,
    ActorRef<Checkpointer.Command> checkpointer,
    ActorRef<WatchActor.Command> watches,
    ActorRef<LeaseActor.Command> leases,
    ActorRef<NoSpaceAlarmActor.Command> noSpaceAlarm,
    ActorRef<AutoCompactor.Command> autoCompactor) {
  /** The messages that an actor may get from those that start before it. */
  private static final int EARLY_MESSAGES_MAX = 1_000;

  private record Start(Behavior<Object> behavior) {}

  /**
   * The parent of the actors. It never restarts one. An actor that fails has met a broken
   * invariant, so the whole member stops and is started again from its disk.
   */
  static Behavior<Void> guardian(
      CompletableFuture<NodeActors> created, Consumer<Throwable> onFailure) {
    return Behaviors.setup(context -> {
      try {
        created.complete(spawnAll(context));
      } catch (RuntimeException e) {
        created.completeExceptionally(e);
      }
      return Behaviors.receive(Void.class)
          .onSignal(
              Terminated.class,
              end -> {
                onFailure.accept(
                    end instanceof ChildFailed failed
                        ? failed.getCause()
                        : new IllegalStateException(end.getRef().path().name() + " ended"));
                return Behaviors.same();
              })
          .build();
    });
  }

  private static NodeActors spawnAll(ActorContext<Void> context) {
    return new NodeActors(
        spawn(context, "raft", Dispatchers.group()),
        spawn(context, "apply", Dispatchers.group()),
        spawn(context, "checkpointer", Dispatchers.checkpoint()),
        spawn(context, "watches", Props.empty()),
        spawn(context, "leases", Props.empty()),
        // It asks the file system, which may block.
        spawn(context, "no-space-alarm", Dispatchers.readers()),
        spawn(context, "auto-compaction", Props.empty()));
  }

  private static <T> ActorRef<T> spawn(ActorContext<Void> context, String name, Props props) {
    Behavior<Object> waiting =
        Behaviors.withStash(
            EARLY_MESSAGES_MAX,
            early ->
                Behaviors.receiveMessage(message -> {
                  if (message instanceof Start start) {
                    return early.unstashAll(start.behavior());
                  }
                  early.stash(message);
                  return Behaviors.same();
                }));
    ActorRef<Object> child = context.spawn(waiting, name, props);
    context.watch(child);
    return child.narrow();
  }

  /** Gives {@code actor}, which is one of these, its behavior. Once for each. */
  static <T> void start(ActorRef<T> actor, Behavior<T> behavior) {
    actor.unsafeUpcast().tell(new Start(behavior.unsafeCast()));
  }
}
