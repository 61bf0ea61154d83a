package io.quorate.simulator.recipes;

import com.google.protobuf.MessageLite;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.LeaseRevokeRequest;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimLog;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.member.SimNode;
import java.util.List;

/** Injects the faults of programs, and what operators do to them. */
final class Troubles {
  /** No fault lasts longer, and no request is later. */
  static final int MILLIS_MAX = SimCall.LATE_MILLIS_MAX;

  private static final Alarm FULL = new Alarm(1, Alarm.Type.NOSPACE);
  private static final List<SimFault> FAULTS =
      List.of(
          SimFault.CUT_LINK,
          SimFault.CUT_LINK,
          SimFault.PAUSED_PROGRAM,
          SimFault.CRASHED_PROGRAM,
          SimFault.CLOSED_CLIENT,
          SimFault.CLOSED_SESSION,
          SimFault.COMPACTION,
          SimFault.COMPACTION,
          SimFault.FAILOVER,
          SimFault.FULL_STORE,
          SimFault.LATE_PASSWORD,
          SimFault.DELETED_KEY,
          SimFault.REVOKED_LEASE);

  private final Scene scene;
  private final Programs programs;
  private final Runnable failover;
  private final int intervalMillis;
  private long fullUntil;

  Troubles(Scene scene, Programs programs, Runnable failover) {
    this.scene = scene;
    this.programs = programs;
    this.failover = failover;
    this.intervalMillis = scene.oneOf(300, 1_000, 3_000);
  }

  void start() {
    scene.time.after(
        scene.upTo(intervalMillis),
        () -> {
          SimFault fault = scene.oneOf(FAULTS);
          SimNode node = scene.members.get();
          if (scene.tries(fault, 1_000) && node != null && !programs.running().isEmpty()) {
            inject(fault, scene.oneOf(programs.running()), node);
          }
          if (node != null && scene.time.now() > fullUntil) {
            disarm(node);
          }
          start();
        });
  }

  private void inject(SimFault fault, Program program, SimNode node) {
    long nanos = scene.upTo(scene.oneOf(100, 1_500, MILLIS_MAX));
    SimLog.enter("nemesis", scene.time.now());
    SimLog.print(
        () -> "injects %s, for %s and %d ms".formatted(fault, program, nanos / VirtualTime.MILLIS));
    switch (fault) {
      case COMPACTION ->
          node.propose(new StateMachineCommand.Compact(scene.model.revision()), (_, _) -> {});
      case FULL_STORE -> {
        fullUntil = scene.time.now() + nanos;
        node.propose(StateMachineCommand.ChangeAlarm.of(true, FULL), (_, _) -> {});
      }
      case LATE_PASSWORD -> changePassword(nanos);
      case DELETED_KEY, REVOKED_LEASE -> tamper(fault, node);
      default -> {
        scene.world.stats().count(fault);
        disturb(fault, program, nanos);
      }
    }
  }

  private void changePassword(long lagNanos) {
    scene.services.changePassword();
    for (Program each : programs.running()) {
      scene.time.after(scene.random.chance(500) ? lagNanos : 0, each::learnPassword);
    }
  }

  private void disturb(SimFault fault, Program program, long nanos) {
    switch (fault) {
      case FAILOVER -> failover.run();
      case CUT_LINK -> program.link.cut(nanos);
      case PAUSED_PROGRAM -> program.process.pause(nanos);
      case CRASHED_PROGRAM -> end(program, program::crash);
      case CLOSED_CLIENT -> program.process.later(0, () -> end(program, program::closeClient));
      case CLOSED_SESSION -> program.process.later(0, () -> end(program, program::closeSession));
      default -> throw new AssertionError(fault);
    }
  }

  private void end(Program program, Runnable how) {
    if (program.isRunning()) {
      how.run();
      scene.time.after(scene.upTo(1_000), () -> programs.start(program.slot));
    }
  }

  private void disarm(SimNode node) {
    if (!node.node().state().summary().alarms().isEmpty()) {
      node.propose(StateMachineCommand.ChangeAlarm.of(false, FULL), (_, _) -> {});
    }
  }

  /** Deletes a key that has a lease, or revokes that. */
  private void tamper(SimFault fault, SimNode node) {
    List<KeyValue> leased =
        scene.model.pairs(Scene.ROOT).stream().filter(kv -> kv.getLease() != 0).toList();
    if (!leased.isEmpty()) {
      KeyValue victim = scene.oneOf(leased);
      boolean deletes = fault == SimFault.DELETED_KEY;
      MessageLite request =
          deletes
              ? DeleteRangeRequest.newBuilder().setKey(victim.getKey()).build()
              : LeaseRevokeRequest.newBuilder().setID(victim.getLease()).build();
      scene.tamper(deletes ? victim.getKey().toStringUtf8() : Long.toHexString(victim.getLease()));
      scene.services.serve(
          node, request, scene.services.password(), _ -> scene.world.stats().count(fault));
    }
  }
}
