package io.quorate.tools.ctl.session;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.GoText;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.blocking.Cursor;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.TlsFiles;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.Inspector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to some endpoints, for requests one after the other. Failures have the texts of
 * {@code etcdctl}.
 */
public final class Connection implements AutoCloseable {
  /** The text when a command runs out of time. */
  public static final String DEADLINE = "context deadline exceeded";

  /** For what ends only by itself, or with the process. */
  public static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private static final Duration UNDO_TIMEOUT_MIN = Duration.ofSeconds(30);

  private final ChannelSettings settings;
  private final TlsFiles tls;
  private final GrpcChannel channel;
  private final Limits limits;
  private final Log log;
  private final List<Client> clients = new ArrayList<>();
  private final List<GrpcChannel> siblings = new ArrayList<>();
  private @Nullable Inspector undo;
  private String token = "";

  /**
   * The limits of requests.
   *
   * @param timeout the time-out of a request
   * @param busyMax how long a read of the undo history is repeated at a busy member
   * @param requestBytes the size of the largest request
   * @param responseBytes the size of the largest response
   */
  record Limits(Duration timeout, Duration busyMax, long requestBytes, long responseBytes) {}

  private Connection(ChannelSettings settings, TlsFiles tls, Limits limits, Log log) {
    this.settings = settings;
    this.tls = tls;
    this.channel = GrpcChannel.open(settings);
    this.limits = limits;
    this.log = log;
  }

  /** Starts to connect; {@code tls} is what the settings were made from. */
  static Connection open(ChannelSettings settings, TlsFiles tls, Limits limits, Log log) {
    try {
      return new Connection(settings, tls, limits, log);
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Uses a token, or logs in if there is a user.
   *
   * @param issued the token; empty for none
   * @param within the time-out of the login
   */
  void authenticate(String issued, Duration within) {
    token = issued;
    if (!issued.isEmpty()) {
      channel.useToken(issued);
      return;
    }
    try {
      await(logIn(System.nanoTime(), within), within);
    } catch (CommandException e) {
      if (DEADLINE.equals(e.getMessage())) {
        log.warn("the login timed out", "hint", "on a busy machine, raise --dial-timeout");
      }
      throw e.with(Exit.BAD_CONNECTION);
    }
  }

  /** Repeats the login if it has more time than one request. */
  private CompletionStage<String> logIn(long beginNanos, Duration within) {
    if (within.compareTo(limits.timeout()) <= 0) {
      return channel.login();
    }
    return channel
        .login()
        .exceptionallyCompose(failure ->
            failure instanceof ClientException.Unavailable
                    && System.nanoTime() - beginNanos < within.toNanos()
                ? logIn(beginNanos, within)
                : CompletableFuture.failedFuture(failure));
  }

  /** The channel, for streams. */
  public GrpcChannel channel() {
    return channel;
  }

  /** Opens a client with the same settings, for watches, locks and elections. */
  public Client client() {
    ClientBuilder builder =
        tls.client(settings.endpoints())
            .callTimeout(settings.timeouts().call())
            .attemptTimeout(settings.timeouts().attempt())
            .token(token);
    if (settings.credentials().isPresent()) {
      Credentials who = settings.credentials().get();
      builder = builder.user(who.user(), who.password());
    }
    Client client = builder.open();
    clients.add(client);
    return client;
  }

  /**
   * Sends a request, and waits for the response.
   *
   * @throws CommandException if there is none
   */
  public <Q extends MessageLite, A extends MessageLite> A call(RpcMethod<Q, A> method, Q request) {
    int bytes = request.getSerializedSize();
    if (bytes > limits.requestBytes()) {
      throw tooLarge("trying to send message larger than max", bytes, limits.requestBytes());
    }
    A response = await(channel.call(method, request, answer -> answer), limits.timeout());
    if (response.getSerializedSize() > limits.responseBytes()) {
      throw tooLarge(
          "grpc: received message larger than max",
          response.getSerializedSize(),
          limits.responseBytes());
    }
    return response;
  }

  /**
   * Makes one call of an {@link Inspector}.
   *
   * @throws CommandException if it fails
   */
  public <T> T inspect(Function<Inspector, T> call) {
    return inspecting(() -> call.apply(new Inspector(channel)));
  }

  /** The same with the undo history. */
  public <T> T inspectPast(Function<Inspector, T> call) {
    return inspecting(() -> call.apply(withUndo()));
  }

  /** An inspector with the undo history, which fails with a {@link ClientException}. */
  public Inspector withUndo() {
    if (undo == null) {
      undo = new Inspector(channel).withUndo(() -> openEach(members()), limits.busyMax());
    }
    return undo;
  }

  /** The members of the cluster. */
  public MemberListResponse members() {
    return call(RpcMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance());
  }

  /** A channel to each endpoint, and to each URL that a member advertises and that may be used. */
  public List<GrpcChannel> openEach(MemberListResponse members) {
    Connector.Target target = new Connector.Target(settings, tls, token);
    Stream<Endpoint> advertised =
        members.getMembersList().stream()
            .filter(member -> members.getMembersCount() > 1)
            .flatMap(member -> member.getClientURLsList().stream())
            .flatMap(url -> target.usable(url).stream());
    // A read waits while the member keeps the rows of a large compaction.
    Duration timeout = Collections.max(List.of(limits.timeout(), UNDO_TIMEOUT_MIN));
    ChannelSettings patient = settings.with(new ChannelSettings.Timeouts(timeout, timeout));
    List<GrpcChannel> opened =
        Stream.concat(settings.endpoints().stream(), advertised)
            .distinct()
            .map(endpoint -> channel.openSibling(patient.directTo(endpoint)))
            .toList();
    siblings.addAll(opened);
    // A learner accepts a token, but issues none.
    String shared = token.isEmpty() ? await(channel.login(), timeout) : token;
    opened.forEach(each -> each.useToken(shared));
    return opened;
  }

  private <T> T inspecting(Supplier<T> call) {
    try {
      return call.get();
    } catch (BadPointException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    } catch (ClientException.Unavailable e) {
      if (channel.states().current().status() == ConnectionState.Status.UNAVAILABLE) {
        throw new CommandException(Exit.ERROR, channel.describeFailures(), e);
      }
      log.warn("no response in time", "error", String.valueOf(e.getMessage()));
      throw new CommandException(Exit.ERROR, DEADLINE, e);
    } catch (ClientException e) {
      boolean isMissing =
          e instanceof ClientException.Refused refused && refused.code() == Code.UNIMPLEMENTED;
      throw new CommandException(
          Exit.ERROR, isMissing ? String.valueOf(e.getMessage()) : text(e), e);
    }
  }

  private static CommandException tooLarge(String what, long bytes, long most) {
    return new CommandException(
        Exit.ERROR,
        GoText.status(Code.RESOURCE_EXHAUSTED, what + " (" + bytes + " vs. " + most + ")"));
  }

  /**
   * Waits for a result.
   *
   * @throws CommandException if it fails, or is not there in time
   */
  public <T> T await(CompletionStage<T> result, Duration within) {
    long begin = System.nanoTime();
    try {
      return result.toCompletableFuture().get(within.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      log.warn("no response in time", "error", channel.describeFailures());
      throw new CommandException(Exit.ERROR, DEADLINE);
    } catch (ExecutionException | CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      if (cause instanceof CommandException own) {
        throw own;
      }
      boolean isLate = System.nanoTime() - begin >= within.toNanos();
      if (isLate && !(cause instanceof ClientException.Refused)) {
        log.warn("no response in time", "error", String.valueOf(cause.getMessage()));
        throw new CommandException(Exit.ERROR, DEADLINE);
      }
      throw new CommandException(Exit.ERROR, text(cause));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(Exit.INTERRUPTED, "context canceled");
    }
  }

  /** Handles all items of {@code source} on this thread, until they end or it is interrupted. */
  public static <T> void forEach(Flow.Publisher<T> source, Consumer<T> handler) {
    try (Cursor<T> items = Cursor.of(source)) {
      items.forEach(handler);
    } catch (ClientException.Interrupted e) {
      // The thread stays interrupted, and its command ends.
    } catch (ClientException e) {
      throw new CommandException(Exit.ERROR, text(e));
    }
  }

  /** The text of a failure: that of etcd, or the gRPC status as Go prints it. */
  public static String text(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof ClientException.Refused refused) {
      return refused.error().isPresent() ? message : GoText.status(refused.code(), message);
    }
    return failure instanceof ClientException ? GoText.status(Code.UNAVAILABLE, message) : message;
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
    siblings.forEach(GrpcChannel::close);
    channel.close();
  }
}
