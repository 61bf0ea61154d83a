/**
 * The history beyond compaction: what a compaction retires, what a short budget gives up first, and
 * how reads join the rest with the store.
 */
@NullMarked
package io.quorate.core.undo;

import org.jspecify.annotations.NullMarked;
