/**
 * Counters and histograms, and the text format in which Prometheus reads them. Code that observes
 * an event holds its {@link java.util.concurrent.atomic.LongAdder}, so that counting needs no
 * lookup.
 */
@NullMarked
package io.quorate.platform.metrics;

import org.jspecify.annotations.NullMarked;
