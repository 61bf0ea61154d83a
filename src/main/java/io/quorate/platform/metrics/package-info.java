/**
 * Counters and histograms, and the text format in which Prometheus reads them. Code that observes
 * an event holds its {@link io.quorate.platform.metrics.Counter}, so that counting needs no lookup.
 */
@NullMarked
package io.quorate.platform.metrics;

import org.jspecify.annotations.NullMarked;
