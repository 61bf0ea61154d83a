package io.quorate.simulator.recipes;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.World;
import io.quorate.simulator.check.SimModel;
import io.quorate.simulator.member.SimNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the programs of a run share: its members, and the faults that it has drawn. */
public final class Scene {
  /** The prefix of all keys of the programs. */
  static final String ROOT = "app/";

  /** What the code of a program throws on purpose. */
  static final class Injected extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** The same as an {@link Error}. */
  static final class InjectedError extends Error {
    private static final long serialVersionUID = 1;
  }

  final World world;
  final VirtualTime time;
  final SeededRandom random;
  final SimModel model;
  final Supplier<@Nullable SimNode> members;
  final SimServices services;
  private final Set<SimFault> allowed = EnumSet.noneOf(SimFault.class);
  private final List<String> tampered = new ArrayList<>();
  private boolean isCalm;

  /** A scene whose clients connect to the member that {@code members} names. */
  public Scene(World world, Supplier<@Nullable SimNode> members) {
    this.world = world;
    this.time = world.time();
    this.random = world.random();
    this.model = world.invariants().model();
    this.members = members;
    this.services = new SimServices(this);
  }

  /** Draws the faults of this run: a few, or most. */
  void beginFaults() {
    int perMille = oneOf(250, 500, 900);
    for (SimFault fault : EnumSet.range(SimFault.LOST_RESPONSE, SimFault.DEAD_LETTER)) {
      if (random.chance(perMille)) {
        allowed.add(fault);
      }
    }
  }

  /** Ends the faults, and the users begin nothing new. */
  void endFaults() {
    allowed.clear();
    isCalm = true;
  }

  boolean isCalm() {
    return isCalm;
  }

  /** Draws whether to inject {@code fault}, which is counted where it takes effect. */
  boolean tries(SimFault fault, int perMille) {
    return allowed.contains(fault) && random.chance(perMille);
  }

  /** As {@link #tries}, for a fault that takes effect at once. */
  boolean strikes(SimFault fault, int perMille) {
    boolean strikes = tries(fault, perMille);
    world.stats().countIf(strikes, fault);
    return strikes;
  }

  /** Now and then throws, as the code of a program may. */
  void mayThrow(int perMille) {
    if (strikes(SimFault.THROWING_CODE, perMille)) {
      if (random.chance(500)) {
        throw new InjectedError();
      }
      throw new Injected();
    }
  }

  /** An operator may delete the keys that contain {@code part}, before their holders know. */
  void tamper(String part) {
    tampered.add(part);
  }

  boolean isTampered(Bytes key) {
    return tampered.stream().anyMatch(key.utf8()::contains);
  }

  /** Ends the run unless {@code holds}, whatever a recipe would catch. */
  void check(boolean holds, String promise, Object... facts) {
    time.guard(() -> world.invariants().check(holds, promise, facts));
  }

  /** A random time below {@code millis}, in nanoseconds. */
  long upTo(int millis) {
    return random.nextInt(millis * 1_000) * VirtualTime.MICROS;
  }

  int oneOf(int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
