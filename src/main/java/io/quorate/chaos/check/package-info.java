/**
 * History checkers. They are pure and independent of clients, processes and clocks, so tests can
 * run each of them on histories that are known to be good or bad.
 */
@NullMarked
package io.quorate.chaos.check;

import org.jspecify.annotations.NullMarked;
