package io.quorate.proto;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolReader;
import org.apache.pekko.grpc.ProtobufSerializer;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.stream.Materializer;

/**
 * Decodes a complete request on the calling thread. The build makes the generated handlers call
 * this instead of {@code GrpcMarshalling.unmarshal}, which materializes a stream for each call and
 * so doubles its CPU time. The Scala API of Pekko gRPC has the same shortcut; the Java API gets it
 * in version 2.0, which will make this class unnecessary.
 */
public final class StrictRequest {
  private StrictRequest() {}

  /** The message of {@code entity}, which is strict, since the transport has deframed it. */
  public static <T> CompletionStage<T> unmarshal(
      HttpEntity entity,
      ProtobufSerializer<T> serializer,
      Materializer unused,
      GrpcProtocolReader reader) {
    try {
      return CompletableFuture.completedFuture(
          serializer.deserialize(
              reader.decodeSingleFrame().apply(((HttpEntity.Strict) entity).getData())));
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
