package io.quorate.node.integrity;

import io.quorate.base.Incarnation;
import io.quorate.base.Membership;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.Forcing;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.store.InitialStore;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.journal.LogFiles;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The store of a starting member. A store in quarantine is kept, and the member runs on an empty
 * one until a snapshot of the leader replaces that. A store on which no member could run, since it
 * cannot be opened or has crashed its process, enters quarantine here, without a majority.
 *
 * @param quarantine the quarantine of the store; null if it has none
 * @param rebuilt whether this start has rebuilt the derived tables
 */
public record OpenedStore(LmdbStore disk, @Nullable Quarantine quarantine, boolean rebuilt) {
  private static final Logger LOG = FieldLogger.of(OpenedStore.class);

  /**
   * Opens the store. Blocks.
   *
   * @throws IOException if it cannot be read or written
   * @throws IllegalStateException if it is corrupt and there are no other members
   */
  public static OpenedStore open(NodeSettings settings) throws IOException {
    Path dir = settings.storeDir();
    Quarantine found = Quarantine.resume(dir);
    if (found == null) {
      found = verifySuspect(settings);
    }
    if (found == null) {
      try {
        return openRebuilt(dir, settings.journalDir());
      } catch (RuntimeException e) {
        String corruption = CorruptStoreException.reason(e);
        if (corruption == null || isAlone(settings)) {
          throw e;
        }
        found = quarantined(settings, corruption);
      }
    }
    LOG.atWarn()
        .addKeyValue("reason", found.reason())
        .log("the store is in quarantine until a snapshot replaces it");
    // What is left beside the kept store has no data.
    LmdbStore.discard(dir);
    return new OpenedStore(new LmdbStore(dir, InitialStore.MAP_BYTES), found, false);
  }

  private static OpenedStore openRebuilt(Path dir, Path journalDir) throws IOException {
    LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES);
    try {
      return new OpenedStore(disk, null, Rebuild.runIfDue(dir, journalDir, disk));
    } catch (IOException | RuntimeException e) {
      disk.close();
      throw e;
    }
  }

  /** Verifies a store in which the last process crashed. The crash alone proves nothing. */
  private static @Nullable Quarantine verifySuspect(NodeSettings settings) throws IOException {
    Path dir = settings.storeDir();
    Optional<String> suspect = SuspectMark.read(dir);
    if (suspect.isEmpty()) {
      return null;
    }
    LOG.atWarn().addKeyValue("reason", suspect.get()).log("verifying the store before it is used");
    StoreVerifier.Damage damage = StoreVerifier.resume(dir, InitialStore.MAP_BYTES).orElse(null);
    Quarantine found = null;
    if (damage == null) {
      LOG.info("the store is intact");
    } else if (damage.kind() == StoreVerifier.Kind.DERIVED) {
      Rebuild.request(dir);
    } else if (isAlone(settings)) {
      LOG.atError()
          .addKeyValue("finding", damage.what())
          .log("the store is corrupt, and there is no other member");
    } else {
      found = quarantined(settings, damage.what());
    }
    // The quarantine is recorded first, so that it survives a crash here.
    SuspectMark.clear(dir);
    return found;
  }

  private static Quarantine quarantined(NodeSettings settings, String corruption)
      throws IOException {
    // The log has only the ids of members that were added later. They say where they are.
    List<ClusterMember> members = new ArrayList<>(settings.cluster().members());
    Membership logged = loggedMembership(settings);
    for (long id : logged == null ? Set.<Long>of() : logged.voters()) {
      if (members.stream().noneMatch(member -> member.id() == id)) {
        members.add(new ClusterMember(id, "", List.of(), List.of(), false));
      }
    }
    Quarantine found =
        new Quarantine(
            corruption,
            new ClusterMembers(settings.cluster().id(), Incarnation.UNKNOWN, members, List.of()));
    found.write(settings.storeDir());
    Quarantine.resume(settings.storeDir());
    return found;
  }

  private static @Nullable Membership loggedMembership(NodeSettings settings) throws IOException {
    return LogFiles.open(settings.journalDir()).content(0).members();
  }

  /** Whether no other member could lead, and send a snapshot. */
  private static boolean isAlone(NodeSettings settings) throws IOException {
    if (settings.cluster().forcing() != Forcing.NONE) {
      return true;
    }
    long self = settings.self().id();
    Membership logged = loggedMembership(settings);
    return logged != null
        ? logged.voters().equals(Set.of(self))
        : settings.cluster().members().stream().allMatch(member -> member.id() == self);
  }
}
