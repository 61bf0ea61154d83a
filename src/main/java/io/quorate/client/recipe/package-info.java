/**
 * Recipes on top of keys, leases and watches: locks, semaphores, elections, registrations, queues,
 * counters, barriers, transactions with retries, and a local cache of a prefix.
 *
 * <p>Locks and elections use the same keys as etcd's {@code concurrency} package, {@code etcdctl
 * lock} and {@code etcdctl elect}, so programs with different clients exclude each other.
 *
 * <p>No method blocks, except {@code close()} and those whose names say so. Stages complete and
 * subscribers are called on an I/O thread of the client, or after a timeout on a thread that all
 * recipes share; neither must be blocked. No recipe uses the common pool of the JVM. All classes
 * are thread-safe. Failures are {@link io.quorate.client.ClientException}s or {@link
 * io.quorate.client.recipe.RecipeException}s, never wrapped. Cancelling a stage ({@code
 * toCompletableFuture().cancel}) ends its operation; cancelling a dependent stage does not.
 */
@NullMarked
package io.quorate.client.recipe;

import org.jspecify.annotations.NullMarked;
