package io.quorate.net.grpc;

import io.quorate.base.Check;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The RPC methods of a server and their handlers, by path. Immutable. */
public final class MethodTable {
  /**
   * A method: exactly one of the two handlers is not null.
   *
   * @param mayWait whether a unary call may last longer than {@link GrpcLimits#unaryCallMax}
   */
  record Method(
      @Nullable UnaryHandler unary,
      @Nullable StreamMethod stream,
      boolean oneRequest,
      boolean mayWait,
      MethodMetrics metrics) {
    private Method behind(Interceptor interceptor, String path) {
      return new Method(
          unary == null ? null : interceptor.unary(path, unary),
          stream == null ? null : interceptor.stream(path, stream),
          oneRequest,
          mayWait,
          metrics);
    }
  }

  /** Wraps the handlers of a table: a gRPC server interceptor. */
  public interface Interceptor {
    /** The handler of the unary method at {@code path}: usually one that calls {@code next}. */
    UnaryHandler unary(String path, UnaryHandler next);

    /** The handler of the streaming method at {@code path}: usually one that opens {@code next}. */
    StreamMethod stream(String path, StreamMethod next);
  }

  private final Map<String, Method> methods;
  private final Set<String> services;

  private MethodTable(Map<String, Method> methods, Set<String> services) {
    this.methods = methods;
    this.services = services;
  }

  /** A builder for methods whose metrics nobody reads. */
  public static Builder builder() {
    return builder(new CallMetrics(false));
  }

  /** A builder for methods whose calls are counted in {@code metrics}. */
  public static Builder builder(CallMetrics metrics) {
    return new Builder(metrics);
  }

  @Nullable Method find(String path) {
    return methods.get(path);
  }

  boolean hasService(String service) {
    return services.contains(service);
  }

  /** Whether {@code path} is that of a method, known or not, of one of the services. */
  boolean hasServiceOf(String path) {
    int slash = path.lastIndexOf('/');
    return slash > 0 && hasService(path.substring(1, slash));
  }

  /** This table with an interceptor in front of all methods. */
  public MethodTable behind(Interceptor interceptor) {
    Map<String, Method> wrapped = new HashMap<>(methods);
    wrapped.replaceAll((path, method) -> method.behind(interceptor, path));
    return new MethodTable(Map.copyOf(wrapped), services);
  }

  /** The methods of this table and of {@code other}, which have different services. */
  public MethodTable and(MethodTable other) {
    Map<String, Method> all = new HashMap<>(methods);
    all.putAll(other.methods);
    Set<String> names = new HashSet<>(services);
    names.addAll(other.services);
    return new MethodTable(Map.copyOf(all), Set.copyOf(names));
  }

  /** Builds a table. Not thread-safe. */
  public static final class Builder {
    private final Map<String, Method> methods = new HashMap<>();
    private final Set<String> services = new HashSet<>();
    private final CallMetrics metrics;

    private Builder(CallMetrics metrics) {
      this.metrics = metrics;
    }

    /** Adds a method with one request and one response; {@code service} is the full name. */
    public Builder unary(String service, String method, UnaryHandler handler) {
      MethodMetrics methodMetrics = metrics.method(service, method, CallMetrics.MethodType.UNARY);
      return add(service, method, new Method(handler, null, true, false, methodMetrics));
    }

    /**
     * Adds a method like {@link #unary} whose calls end only by their own deadline: they wait for
     * other clients, or for work on the whole store.
     */
    public Builder waitingUnary(String service, String method, UnaryHandler handler) {
      MethodMetrics methodMetrics = metrics.method(service, method, CallMetrics.MethodType.UNARY);
      return add(service, method, new Method(handler, null, true, true, methodMetrics));
    }

    /** Adds a method with one request and a stream of responses. */
    public Builder serverStream(String service, String method, StreamMethod handler) {
      MethodMetrics methodMetrics =
          metrics.method(service, method, CallMetrics.MethodType.SERVER_STREAM);
      return add(service, method, new Method(null, handler, true, true, methodMetrics));
    }

    /** Adds a method that streams in both directions. */
    public Builder bidiStream(String service, String method, StreamMethod handler) {
      MethodMetrics methodMetrics =
          metrics.method(service, method, CallMetrics.MethodType.BIDI_STREAM);
      return add(service, method, new Method(null, handler, false, true, methodMetrics));
    }

    private Builder add(String service, String name, Method method) {
      String path = "/" + service + "/" + name;
      Check.that(methods.putIfAbsent(path, method) == null, "two handlers for %s", path);
      services.add(service);
      return this;
    }

    /** Puts an interceptor in front of all methods that were added before. */
    public Builder intercept(Interceptor interceptor) {
      methods.replaceAll((path, method) -> method.behind(interceptor, path));
      return this;
    }

    /** Puts a check in front of the unary method at {@code path}, which was added before. */
    public Builder interceptUnary(String path, UnaryOperator<UnaryHandler> interceptor) {
      Method method = Objects.requireNonNull(methods.get(path), path);
      UnaryHandler handler = interceptor.apply(Objects.requireNonNull(method.unary(), path));
      methods.put(path, new Method(handler, null, true, method.mayWait(), method.metrics()));
      return this;
    }

    /** The table. */
    public MethodTable build() {
      return new MethodTable(Map.copyOf(methods), Set.copyOf(services));
    }
  }
}
