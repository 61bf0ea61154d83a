package io.quorate.simulator.recipes;

import io.quorate.base.Bytes;
import io.quorate.client.codec.Codec;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.CacheChange;
import io.quorate.client.recipe.TypedCache;
import io.quorate.simulator.SimFault;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Each program writes a few keys, and follows them with a cache and a listener. */
final class CacheUsers implements Users {
  private static final String PREFIX = Scene.ROOT + "config/";
  private static final String OPENING = "opening a cache";
  private static final String MALFORMED = "malformed";
  private static final List<Bytes> KEYS =
      IntStream.range(0, 6).mapToObj(i -> Bytes.utf8(PREFIX + i)).toList();
  private static final Codec<String> CODEC =
      Codec.TEXT.map(
          text -> text,
          text -> {
            if (text.equals(MALFORMED)) {
              throw new Scene.InjectedError();
            }
            return text;
          });

  /** A cache, and what its listener has been told. */
  private record View(TypedCache<String> cache, Map<Bytes, String> heard) {}

  private final Scene scene;
  private final Map<Program, View> views = new HashMap<>();

  CacheUsers(Scene scene) {
    this.scene = scene;
  }

  @Override
  public void act(Program program) {
    settle(program);
    View view = views.get(program);
    Bytes key = scene.oneOf(KEYS);
    if (view != null && scene.random.chance(30)) {
      program.close(views.remove(program).cache());
    } else if (scene.random.chance(250)) {
      program.expect("delete", program.client.delete(key));
    } else {
      String value = scene.strikes(SimFault.THROWING_CODE, 100) ? MALFORMED : "" + scene.time.now();
      program.expect("put", program.client.put(key, Bytes.utf8(value)));
    }
    if (view != null && view.equals(views.get(program)) && scene.random.chance(200)) {
      awaitNewest(program, view);
    }
  }

  private void awaitNewest(Program program, View view) {
    long revision = scene.model.revision();
    program.onSuccess(
        "awaitRevision",
        view.cache().awaitRevision(revision, Duration.ofSeconds(2)),
        _ ->
            scene.check(
                view.cache().revision() >= revision, "a cache is behind revision %d", revision));
  }

  @Override
  public void settle(Program program) {
    View view = views.get(program);
    if (view != null) {
      long revision = view.cache().revision();
      scene.check(
          isAt(view.cache(), revision), "the cache of %s is wrong at %d", program, revision);
    } else if (!program.pending.contains(OPENING)) {
      program.onSuccess(
          OPENING, TypedCache.open(program.client, PREFIX, CODEC), cache -> listen(program, cache));
    }
  }

  private void listen(Program program, TypedCache<String> cache) {
    Map<Bytes, String> heard = new HashMap<>();
    views.put(program, new View(cache, heard));
    program.keep(cache);
    cache.onChange(change -> hear(heard, change));
  }

  private void hear(Map<Bytes, String> heard, CacheChange<String> change) {
    scene.check(
        change.previous().equals(Optional.ofNullable(heard.get(change.key()))),
        "a listener has missed a change of %s",
        change.key());
    heard.compute(change.key(), (_, _) -> change.current().orElse(null));
    scene.mayThrow(100);
  }

  private boolean isAt(TypedCache<String> cache, long revision) {
    return KEYS.stream()
        .allMatch(key ->
            scene
                .model
                .history()
                .pair(key, revision)
                .map(kv -> kv.value().bytes().utf8())
                .equals(
                    cache.malformed().containsKey(key) ? Optional.of(MALFORMED) : cache.get(key)));
  }

  @Override
  public void addMissing(List<Program> running, List<String> missing) {
    for (Program program : running) {
      View view = views.get(program);
      if (view == null || view.cache().standing() != Cache.Standing.FOLLOWING) {
        missing.add("the cache of " + program + " does not follow");
      } else if (!isAt(view.cache(), scene.model.revision())) {
        missing.add("the cache of " + program + " says that it follows, but is stale");
      } else if (!view.heard().equals(view.cache().values())) {
        missing.add("the listener of " + program + " is behind its cache");
      }
    }
  }
}
