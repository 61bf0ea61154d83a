package io.quorate.client.fake;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.quorate.client.wire.RpcMethod;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Converts the methods of the client to descriptors of grpc-java, for fake members. */
final class MethodDescriptors {
  private MethodDescriptors() {}

  /** A unary method. */
  static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> unary(
      RpcMethod<Q, A> method, Parser<Q> requests) {
    return of(method, MethodType.UNARY, requests);
  }

  /** A method of {@code type}. */
  static <Q extends MessageLite, A extends MessageLite> MethodDescriptor<Q, A> of(
      RpcMethod<Q, A> method, MethodType type, Parser<Q> requests) {
    return MethodDescriptor.<Q, A>newBuilder(
            new Messages<>(requests), new Messages<>(method.responseParser()))
        .setType(type)
        .setFullMethodName(method.name())
        .build();
  }

  private record Messages<T extends MessageLite>(Parser<T> parser)
      implements MethodDescriptor.Marshaller<T> {
    @Override
    public InputStream stream(T message) {
      return new ByteArrayInputStream(message.toByteArray());
    }

    @Override
    public T parse(InputStream stream) {
      try {
        return parser.parseFrom(stream);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
