package io.quorate.net.peer;

import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Serves the HTTP requests that arrive at a peer port. Any thread. */
@FunctionalInterface
public interface HttpFlow {
  /** The flow from the requests of a client at {@code remote} to the responses. */
  Flow<ByteString, ByteString, NotUsed> accept(String remote);
}
