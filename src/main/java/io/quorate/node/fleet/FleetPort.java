package io.quorate.node.fleet;

import io.quorate.platform.log.FieldLogger;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.slf4j.Logger;

/**
 * The limit on the sockets of a fleet. Pekko enforces it, but logs nothing, and a port that has
 * reached it never accepts again by itself. For one thread.
 */
final class FleetPort {
  /**
   * The most sockets: the port, and four connections for each other member. A connection holds up
   * to 200 KiB.
   */
  static final int SOCKETS_MAX = 96;

  private static final int SOCKETS_PER_MEMBER = 4;

  /** A full port is logged again only after so many checks that have found room. */
  private static final int QUIET_CHECKS = 60;

  private static final Logger LOG = FieldLogger.of(FleetPort.class);

  private final ExtendedActorSystem system;

  /** Pekko's actor that has a child for each socket. The first child is the port. */
  private final ActorPath selector;

  private int checksWithRoom = QUIET_CHECKS;

  FleetPort(ActorSystem system) {
    this.system = (ExtendedActorSystem) system;
    this.selector = Tcp.get(system).manager().path().child("selectors").child("$a");
  }

  /** Lets the port accept again if there is room, and logs when there is none. Call regularly. */
  void check() {
    boolean isFull =
        system.provider().resolveActorRef(selector) instanceof ActorRefWithCell parent
            && parent.children().size() >= SOCKETS_MAX;
    if (!isFull) {
      system
          .actorSelection(selector.child("0"))
          .tell(TcpMessage.resumeAccepting(1), ActorRef.noSender());
    } else if (checksWithRoom == QUIET_CHECKS) {
      LOG.atWarn()
          .addKeyValue("listener", "fleet")
          .addKeyValue("limit", SOCKETS_MAX)
          .log("accepting no more connections until others close");
    }
    checksWithRoom = isFull ? 0 : Math.min(QUIET_CHECKS, checksWithRoom + 1);
  }

  /**
   * Whether the last check found the port full, although it has room for so many members. Pekko
   * neither writes to an accepted connection nor times it out, so those of a host that has vanished
   * stay open until the fleet restarts.
   */
  boolean hasLeaked(int members) {
    return checksWithRoom == 0 && 1 + SOCKETS_PER_MEMBER * (members - 1) < SOCKETS_MAX;
  }
}
