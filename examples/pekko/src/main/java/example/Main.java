package example;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/** A node of the cluster. Its discovery and its leases are in application.conf. */
public final class Main {
  static Behavior<Void> node() {
    return Behaviors.setup(
        context -> {
          ClusterSingleton.get(context.getSystem())
              .init(SingletonActor.of(Greeter.create(), "greeter"));
          return Behaviors.empty();
        });
  }

  public static void main(String[] args) {
    ActorSystem.create(node(), "greetings");
  }
}
