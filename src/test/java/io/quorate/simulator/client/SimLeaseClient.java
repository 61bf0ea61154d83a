package io.quorate.simulator.client;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdException;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.core.lease.RenewReply;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.check.LeaseChecker;
import io.quorate.simulator.member.SimNode;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client with one lease after the other: it attaches keys, sends keep-alives to some member,
 * revokes the lease, or lets it expire.
 */
public final class SimLeaseClient {
  private static final long ID_SHIFT = 1L << 40;
  private static final int[] TTLS = {1, 1, 2, 12};
  // A stream mostly stays with its running member, whether that leads or not.
  private static final int STAYS_PER_MILLE = 600;
  private static final int GONE_PER_MILLE = 200;
  // The number of operations after all faults have ended.
  private static final int CALM_ACTS = 10;

  private final int number;
  private final SimNode.World world;
  private final VirtualTime time;
  private final SeededRandom random;
  private final LeaseChecker invariants;
  private final Supplier<@Nullable SimNode> pick;
  private @Nullable SimNode home;
  private long leases;
  private long lease;
  private long acts;
  private int calmActs;
  private boolean waiting;

  public SimLeaseClient(int number, SimNode.World world, Supplier<@Nullable SimNode> pick) {
    this.number = number;
    this.world = world;
    this.time = world.time();
    this.random = world.random();
    this.invariants = world.invariants().leases();
    this.pick = pick;
  }

  public void start() {
    time.after(
        random.nextInt(world.swarm().leaseClientMillis()) * VirtualTime.MILLIS,
        () -> {
          if (!world.swarm().isFaultFree() || calmActs++ < CALM_ACTS) {
            act();
          }
        });
  }

  private void act() {
    if (!random.chance(STAYS_PER_MILLE)) {
      home = null;
    }
    SimNode node = home == null || !home.process().isUp() ? pick.get() : home;
    home = node;
    if (node == null) {
      start();
      return;
    }
    long act = ++acts;
    waiting = true;
    time.after(world.swarm().clientTimeoutMillis * VirtualTime.MILLIS, () -> end(act));
    if (lease == 0) {
      grant(node, act);
      return;
    }
    switch (random.nextInt(12)) {
      case 0, 1 -> attach(node, act, "t" + number + "." + random.nextInt(3));
      case 2 -> attach(node, act, "k" + random.nextInt(SmallRequests.KEYS));
      case 3 -> {
        if (random.chance(300)) {
          revoke(node, act);
        } else {
          letGo(act);
        }
      }
      default -> renew(node, act);
    }
  }

  private void letGo(long act) {
    lease = 0;
    end(act);
  }

  private void end(long act) {
    if (waiting && act == acts) {
      waiting = false;
      start();
    }
  }

  private void grant(SimNode node, long act) {
    long id = (number + 1) * ID_SHIFT + ++leases;
    double asked = invariants.clocks.fastestNanos();
    node.propose(
        new StateMachineCommand.LeaseGrant(id, TTLS[random.nextInt(TTLS.length)]),
        (proposal, answer) -> {
          if (answer instanceof CommandResponse.Granted granted) {
            invariants.promised(id, asked, granted.ttl());
            if (waiting && act == acts) {
              lease = id;
            }
          }
          end(act);
        });
  }

  private void attach(SimNode node, long act, String key) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(number + "." + act))
            .setLease(lease)
            .build();
    node.propose(
        SimRequest.Proposal.write(new Call(Call.Method.PUT, put), node.root()),
        (proposal, answer) -> end(act));
  }

  private void revoke(SimNode node, long act) {
    invariants.unwanted(lease);
    node.propose(new StateMachineCommand.LeaseRevoke(lease), (proposal, answer) -> end(act));
    lease = 0;
  }

  private void renew(SimNode node, long act) {
    long id = lease;
    double asked = invariants.clocks.fastestNanos();
    invariants.asked(id);
    node.leases()
        .renew(
            id,
            true,
            new RenewReply() {
              @Override
              public void renewed(long ttlSeconds) {
                if (ttlSeconds > 0) {
                  world.stats().renewals++;
                  invariants.promised(id, asked, ttlSeconds);
                  if (lease == id && random.chance(GONE_PER_MILLE)) {
                    // The client stops right after this keep-alive.
                    lease = 0;
                  }
                } else {
                  invariants.denied(id);
                  lease = lease == id ? 0 : lease;
                }
                end(act);
              }

              @Override
              public void failed(EtcdException error) {
                end(act);
              }
            });
  }
}
