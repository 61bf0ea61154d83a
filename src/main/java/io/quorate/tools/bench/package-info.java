/**
 * {@code quorate bench}: the same load on Quorate and on etcd, over the same client. {@code
 * Benchmark} starts the servers and writes the report. {@code Turns} interleaves the rounds of the
 * {@code BenchCase}s, and each subcommand is a {@code Scenario}. A {@code Load} sends the requests;
 * {@code Results} and what renders them are pure.
 */
@NullMarked
package io.quorate.tools.bench;

import org.jspecify.annotations.NullMarked;
