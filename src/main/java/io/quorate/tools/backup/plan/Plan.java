package io.quorate.tools.backup.plan;

import io.quorate.base.Ancestry.Fork;
import io.quorate.base.HumanBytes;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.Catalog;
import io.quorate.tools.backup.Catalog.Timeline;
import io.quorate.tools.backup.RestorePoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a restore does.
 *
 * @param request a request that has this plan
 * @param timeline the ID of the timeline of the point
 * @param users the backup whose users and roles the store gets
 * @param isAuthEnabled whether authentication is then enabled; empty if the backup does not tell
 */
public record Plan(
    Request request,
    RestorePoint point,
    long timeline,
    BackupPart users,
    Optional<Boolean> isAuthEnabled) {
  /** What tells this plan from other choices, in one line. */
  public String summary() {
    boolean hasUsers = !request.users().equals(Optional.of(Request.ANY));
    return pointText() + (hasUsers ? ", with the users of " + usersText() : "");
  }

  private String pointText() {
    return "revision %d of cluster %s, backed up at %s"
        .formatted(point.revision(), point.later().clusterText(), point.later().time());
  }

  private String usersText() {
    return users.time()
        + isAuthEnabled
            .map(is -> "; authentication is " + (is ? "enabled" : "disabled"))
            .orElse("");
  }

  /** Describes this plan, and the writes in {@code catalog} that the restored cluster lacks. */
  public List<String> lines(Catalog catalog, long storeBytes) {
    BackupPart base = point.chain().base();
    List<String> lines = new ArrayList<>();
    lines.add("point:    " + pointText());
    lines.add(
        "timeline: "
            + Long.toHexString(timeline)
            + ", which "
            + catalog.origin(catalog.timeline(base)));
    int more = point.changes().size();
    lines.add("files:    " + base.name() + (more == 0 ? "" : " and " + more + " more"));
    lines.add("users:    those of " + usersText());
    Map<Long, Long> lineage = catalog.lineage(timeline, point.revision());
    long newest = catalog.newest().orElseThrow().id();
    Map<Long, Long> present = catalog.lineage(newest, Long.MAX_VALUE);
    for (Timeline other : catalog.timelines()) {
      long kept =
          lineage.getOrDefault(other.id(), other.fork().map(Fork::firstRevision).orElse(0L));
      // What an earlier fork has lost is not lost again.
      long had = present.getOrDefault(other.id(), other.id() == timeline ? Long.MAX_VALUE : 0);
      long last = Math.min(had, other.last().revision());
      if (last > kept) {
        lines.add(
            "discards: revisions %d to %d of timeline %s"
                .formatted(kept + 1, last, Long.toHexString(other.id())));
      }
    }
    lines.add("discards: all writes that no backup has");
    lines.add(
        "space:    about %s for each member, and briefly up to twice that"
            .formatted(HumanBytes.of(storeBytes)));
    return lines;
  }
}
