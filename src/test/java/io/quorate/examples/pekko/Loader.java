package io.quorate.examples.pekko;

import io.quorate.client.Put;
import io.quorate.client.PutResult;
import io.quorate.client.pekko.SharedClient;
import io.quorate.client.pekko.Streams;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

class Loader {
  static CompletionStage<List<PutResult>> load(ActorSystem system, List<String> names) {
    return Source.from(names)
        .map(name -> Put.of("loaded/" + name, "1"))
        .via(Streams.puts(SharedClient.of(system), 2))
        .runWith(Sink.seq(), system);
  }
}
