package example;

import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.pekko.SharedClient;
import java.time.Duration;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/** Reads the greeting from the store and logs it, with a second between two reads. */
final class Greeter extends AbstractBehavior<Greeter.Command> {
  sealed interface Command {}

  private record Read() implements Command {}

  private record Say(String text) implements Command {}

  private final Client client;

  static Behavior<Command> create() {
    return Behaviors.setup(Greeter::new);
  }

  private Greeter(ActorContext<Command> context) {
    super(context);
    client = SharedClient.of(context.getSystem());
    context.getSelf().tell(new Read());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Read.class, read -> read())
        .onMessage(Say.class, this::say)
        .build();
  }

  private Behavior<Command> read() {
    getContext()
        .pipeToSelf(
            client.get("flags/greeting"),
            (found, failure) ->
                failure == null
                    ? new Say(found.map(KeyValue::valueText).orElse("hello"))
                    : new Say("nothing: " + failure.getMessage()));
    return this;
  }

  private Behavior<Command> say(Say say) {
    getContext().getLog().info("the singleton says {}", say.text());
    getContext().scheduleOnce(Duration.ofSeconds(1), getContext().getSelf(), new Read());
    return this;
  }
}
