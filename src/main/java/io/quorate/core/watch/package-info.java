/**
 * Watches: which watch gets which events, in which order. {@link io.quorate.core.watch.WatchHub} is
 * a deterministic state machine owned by one thread. It returns what to read from history as
 * values, and sends to streams through {@link io.quorate.core.watch.WatchSink}.
 */
@NullMarked
package io.quorate.core.watch;

import org.jspecify.annotations.NullMarked;
