/**
 * Backups of a cluster: a base, which is a snapshot, and the changes after it, so that a member can
 * be restored to any revision between. {@link io.quorate.tools.backup.BackupPart}, {@link
 * io.quorate.tools.backup.Chain} and {@link io.quorate.tools.backup.Retention} decide what belongs
 * together, what restores a revision, and what to keep, from the names of the parts alone.
 * Everything else here moves bytes, and blocks.
 */
@NullMarked
package io.quorate.tools.backup;

import org.jspecify.annotations.NullMarked;
