package io.quorate.simulator.recipes;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Clients;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.recipe.Recipe;
import io.quorate.client.recipe.RecipeException;
import io.quorate.client.recipe.Session;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimLog;
import io.quorate.simulator.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of a program, with a real client and a session. It checks how calls and recipes end. */
final class Program {
  /** What the injected faults let members refuse. */
  private static final Set<EtcdError> REFUSALS =
      Set.of(EtcdError.NO_SPACE, EtcdError.LEASE_NOT_FOUND);

  /** The same for a program and its successors. */
  final int slot;

  final SimScheduler process;
  final SimTransport link;
  final Client client;
  final Duration ttl;
  final Session session;

  /** The calls that have not completed. */
  final List<String> pending = new ArrayList<>();

  private final Scene scene;
  private final String name;
  private final Map<Class<?>, Recipe> recipes = new LinkedHashMap<>();

  /** The leases of the session, and whether each was held when the present task began. */
  private final Map<Lease, Boolean> leases = new LinkedHashMap<>();

  private String password;
  private int drops;
  private boolean isEnding;

  Program(Scene scene, int slot, String name) {
    this.scene = scene;
    this.slot = slot;
    this.name = name;
    this.password = scene.services.password();
    this.process = new SimScheduler(scene, name, () -> leases.replaceAll((it, _) -> it.isHeld()));
    this.link = new SimTransport(scene, name, process, this::supplyPassword);
    this.client = Clients.on(link);
    this.ttl = Duration.ofSeconds(scene.oneOf(2, 5, 15));
    this.session = Session.of(client, ttl);
    session
        .ended()
        .whenComplete((_, why) -> scene.check(isEnding, "the session of %s ends: %s", name, why));
  }

  private String supplyPassword() {
    if (scene.strikes(SimFault.FAILED_SUPPLIER, 200)) {
      throw scene.random.chance(500) ? new Scene.Injected() : new IllegalStateException("no file");
    }
    if (scene.strikes(SimFault.HUNG_SUPPLIER, 150)) {
      try {
        process.sleep(3_600 * VirtualTime.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return password;
  }

  /** The supplier of the password learns the present one. */
  void learnPassword() {
    password = scene.services.password();
  }

  /** Whether it has neither crashed nor begun to close. */
  boolean isRunning() {
    return process.isUp() && !isEnding;
  }

  /** Draws between the lease of the session and one for a single use. */
  boolean drawsSession() {
    return scene.random.chance(700);
  }

  /** {@code call} must complete, and may fail only as the injected faults explain. */
  <T> void expect(String what, CompletionStage<T> call, BiConsumer<T, @Nullable Throwable> then) {
    int dropsBefore = drops;
    pending.add(what);
    SimLog.print(() -> "begins " + what);
    call.whenComplete((result, wrapped) -> {
      if (process.isUp()) {
        Throwable failure = wrapped == null ? null : ClientException.unwrap(wrapped);
        SimLog.print(() -> "ends " + what + ": " + (failure == null ? result : failure));
        pending.remove(what);
        boolean isClosed = failure instanceof RecipeException.Closed && drops > dropsBefore;
        scene.check(
            isClosed || isExplained(failure), "%s of %s fails with %s", what, name, failure);
        scene.time.guard(() -> then.accept(result, failure));
      }
    });
  }

  <T> void onSuccess(String what, CompletionStage<T> call, Consumer<T> then) {
    expect(
        what,
        call,
        (result, failure) -> {
          if (failure == null) {
            then.accept(result);
          }
        });
  }

  void expect(String what, CompletionStage<?> call) {
    onSuccess(what, call, _ -> {});
  }

  private boolean isExplained(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> true;
      case ClientException.Closed _, RecipeException.Closed _ -> isEnding;
      case ClientException.Refused refused ->
          refused.error().filter(REFUSALS::contains).isPresent();
      case ClientException.Ambiguous _, ClientException.Unavailable _ -> true;
      case RecipeException.Lost _, RecipeException.TimedOut _, CancellationException _ -> true;
      default -> failure instanceof Scene.Injected || failure instanceof Scene.InjectedError;
    };
  }

  /** Now and then cancels {@code call} soon. */
  <T> CompletionStage<T> impatient(CompletionStage<T> call) {
    if (scene.tries(SimFault.CANCELLED_WAIT, 300)) {
      process.later(
          scene.upTo(scene.oneOf(5, 100, 2_000)),
          () ->
              scene
                  .world
                  .stats()
                  .countIf(call.toCompletableFuture().cancel(false), SimFault.CANCELLED_WAIT));
    }
    return call;
  }

  /** Keeps {@code recipe} as the only one of its class. It must not end before it is dropped. */
  void keep(Recipe recipe) {
    Class<?> type = recipe.getClass();
    recipes.put(type, recipe);
    recipe
        .ended()
        .whenComplete((_, why) ->
            scene.check(
                !isRunning() || !recipe.equals(recipes.get(type)),
                "the %s of %s ends unasked: %s",
                type.getSimpleName(),
                name,
                why));
  }

  <R extends Recipe> Optional<R> kept(Class<R> type) {
    return Optional.ofNullable(type.cast(recipes.get(type)));
  }

  /** Forgets the recipe of this class, which the caller ends. */
  void drop(Class<?> type) {
    drops++;
    expect("the end of its " + type.getSimpleName(), recipes.remove(type).ended());
  }

  void close(Recipe recipe) {
    drop(recipe.getClass());
    expect("closing its " + recipe.getClass().getSimpleName(), recipe.closeAsync());
  }

  /** Adds the recipes that say that they are not at work. */
  void addInactive(List<String> missing) {
    recipes.values().stream()
        .filter(recipe -> recipe.status().state() != Recipe.State.ACTIVE)
        .forEach(it -> missing.add(it.getClass().getSimpleName() + " is " + it.status()));
  }

  void closeRecipes() {
    List.copyOf(recipes.values()).forEach(this::close);
  }

  /** The session must not give up {@code lease} while that is held. */
  void follow(Lease lease) {
    if (leases.putIfAbsent(lease, lease.isHeld()) == null) {
      lease
          .lost()
          .thenAccept(how -> {
            boolean wasHeld = leases.remove(lease);
            scene.check(
                !isRunning() || !wasHeld || how.reason() != LeaseState.Reason.RELEASED,
                "the session of %s gives up its lease: %s",
                name,
                how.message());
          });
    }
  }

  /** Closes the session, and then the client. */
  void closeSession() {
    List<Long> held = leases.keySet().stream().filter(Lease::isHeld).map(Lease::id).toList();
    isEnding = true;
    expect(
        "closing the session",
        session.closeAsync(),
        (_, failure) -> {
          scene.check(
              failure != null
                  || scene.model.pairs(Scene.ROOT).stream()
                      .noneMatch(kv -> held.contains(kv.getLease())),
              "the closed session of %s has keys",
              name);
          process.later(0, this::closeClient);
        });
  }

  void closeClient() {
    isEnding = true;
    List.copyOf(recipes.keySet()).forEach(this::drop);
    client.close();
  }

  void crash() {
    process.end();
    pending.clear();
    link.endStreams();
  }

  @Override
  public String toString() {
    return name;
  }
}
