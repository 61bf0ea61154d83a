/** The files of the history beyond compaction, and their budget. */
@NullMarked
package io.quorate.storage.undo;

import org.jspecify.annotations.NullMarked;
