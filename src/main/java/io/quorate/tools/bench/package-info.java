/**
 * {@code quorate bench}: the same load on Quorate and on etcd, in turns. {@code Turns} starts both
 * clusters and runs the {@code BenchCase}s; a {@code Load} sends the requests, over the same client
 * for both; {@code Results} and what renders them are pure.
 */
@NullMarked
package io.quorate.tools.bench;

import org.jspecify.annotations.NullMarked;
