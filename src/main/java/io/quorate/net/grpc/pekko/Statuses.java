package io.quorate.net.grpc.pekko;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.net.grpc.GrpcStatus;
import io.quorate.platform.threads.Failures;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.grpc.Trailers;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.japi.Function;

/** The exception mapper of the handlers, which keeps etcd's codes and texts, and its inverse. */
final class Statuses {
  private Statuses() {}

  /** The mapper for a call; grpc-go has different texts for unary and streaming ones. */
  @SuppressWarnings("deprecation") // The generated handlers take this type of function.
  static Function<ActorSystem, Function<Throwable, Trailers>> mapper(Call call, boolean unary) {
    Function<Throwable, Trailers> mapper = failure -> trailers(call, failure, unary);
    return system -> mapper;
  }

  private static Trailers trailers(Call call, Throwable failure, boolean unary) {
    Throwable cause = Failures.unwrap(failure);
    GrpcStatus status;
    if (cause instanceof EtcdException || cause instanceof InvalidProtocolBufferException) {
      status = GrpcStatus.of(cause, unary);
    } else {
      call.context().guard().report(cause);
      status = new GrpcStatus(EtcdError.Code.UNKNOWN, String.valueOf(cause.getMessage()));
    }
    // Pekko gRPC decodes a description before it encodes it, which would garble a percent sign.
    return new Trailers(
        Status.fromCodeValue(status.code().number()).withDescription(status.encodedText()));
  }

  /** The status in the trailers of a response, or in the headers of one without messages. */
  static GrpcStatus of(Iterable<HttpHeader> fields) {
    return GrpcStatus.of(name -> {
      for (HttpHeader field : fields) {
        if (field.is(name)) {
          return field.value();
        }
      }
      return null;
    });
  }
}
