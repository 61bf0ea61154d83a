/**
 * The log on disk: the Pekko Persistence plugin, its segments and records, the events of the Raft
 * log and their codec, the reader that serves entries which are no longer in memory, and the
 * recovery of log and store when a member starts.
 */
@NullMarked
package io.quorate.storage.journal;

import org.jspecify.annotations.NullMarked;
