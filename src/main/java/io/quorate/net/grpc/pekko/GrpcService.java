package io.quorate.net.grpc.pekko;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.StreamMethod;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.grpc.ServiceDescription;
import org.apache.pekko.grpc.Trailers;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Function;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.jspecify.annotations.Nullable;

/**
 * A Pekko gRPC service: its description, its generated handler and its implementation. Each call
 * gets its own instance of the implementation, since the generated interfaces have no parameter for
 * the peer, its certificate or cancellation.
 *
 * @param <S> the generated interface
 */
public final class GrpcService<S> {
  /** The method {@code partial} of a generated handler factory. */
  @SuppressWarnings("deprecation") // The generated handlers take this type of function.
  public interface HandlerFactory<S> {
    /** The handler of {@code implementation}. */
    org.apache.pekko.japi.function.Function<HttpRequest, CompletionStage<HttpResponse>> partial(
        S implementation,
        String name,
        Materializer materializer,
        Function<ActorSystem, Function<Throwable, Trailers>> mapper,
        ClassicActorSystemProvider system);
  }

  /** Creates the implementation for a call. */
  public interface Implementation<S> {
    /** The instance that serves {@code call}. */
    S of(Call call);
  }

  private final ServiceDescription description;
  private final HandlerFactory<S> factory;
  private final Implementation<S> implementation;
  private Set<String> waiting = Set.of();
  private @Nullable GrpcService<?> exchange;
  private String dispatcher = Dispatchers.DefaultDispatcherId();

  /** The service that {@code description} describes. */
  public GrpcService(
      ServiceDescription description, HandlerFactory<S> factory, Implementation<S> implementation) {
    this.description = description;
    this.factory = factory;
    this.implementation = implementation;
  }

  /** Names the methods that may last long, see {@link MethodTable.Builder#waitingUnary}. */
  public GrpcService<S> waitingIn(String... methods) {
    waiting = Set.of(methods);
    return this;
  }

  /** Runs the streams of the service on another dispatcher, since they block. */
  public GrpcService<S> streamingOn(String dispatcherId) {
    dispatcher = dispatcherId;
    return this;
  }

  /**
   * Answers each request of the bidirectional method with the only method of {@code unary}, see
   * {@link BidiStreamCall}. A service with such a method needs this.
   */
  public GrpcService<S> answeringEach(GrpcService<?> unary) {
    exchange = unary;
    return this;
  }

  /** Adds all methods of the service. */
  public void addTo(MethodTable.Builder table, ClassicActorSystemProvider system) {
    String service = description.name();
    for (MethodDescriptor each : methods()) {
      String name = each.getName();
      boolean isUnary = !each.isServerStreaming();
      if (each.isClientStreaming()) {
        GrpcService<?> unary = Objects.requireNonNull(exchange, name);
        HandledMethod method = unary.handled(unary.methods().get(0), isUnary, system);
        table.bidiStream(
            service,
            name,
            (context, out) ->
                BidiStreamCall.open(method, context, out, 0, BidiStreamCall.BATCH_MAX));
      } else if (each.isServerStreaming()) {
        table.serverStream(service, name, streaming(handled(each, isUnary, system), system));
      } else if (waiting.contains(name)) {
        table.waitingUnary(service, name, handled(each, isUnary, system));
      } else {
        table.unary(service, name, handled(each, isUnary, system));
      }
    }
  }

  private List<MethodDescriptor> methods() {
    String name = description.name();
    String simpleName = name.substring(name.lastIndexOf('.') + 1);
    return description.descriptor().findServiceByName(simpleName).getMethods();
  }

  private HandledMethod handled(
      MethodDescriptor method, boolean isUnary, ClassicActorSystemProvider system) {
    String service = description.name();
    Materializer materializer = SystemMaterializer.get(system).materializer();
    return new HandledMethod(
        "/" + service + "/" + method.getName(),
        call ->
            factory.partial(
                implementation.of(call),
                service,
                materializer,
                Statuses.mapper(call, isUnary),
                system));
  }

  private StreamMethod streaming(HandledMethod method, ClassicActorSystemProvider system) {
    Materializer materializer = SystemMaterializer.get(system).materializer();
    MessageDispatcher runner = system.classicSystem().dispatchers().lookup(dispatcher);
    return (context, out) -> new ServerStreamCall(method, materializer, runner, context, out);
  }
}
