/**
 * The reactive client: for Java programs that read, write, watch and hold leases, in Quorate or
 * etcd, without knowing where the leader is.
 *
 * <p>{@link io.quorate.client.Client} is the entry point. Calls are {@link
 * java.util.concurrent.CompletionStage}s, and streams are {@link
 * java.util.concurrent.Flow.Publisher}s. Failures are {@link io.quorate.client.ClientException}s,
 * which say whether a request may have taken effect. No signature exposes a third-party type. All
 * classes are thread-safe.
 */
@NullMarked
package io.quorate.client;

import org.jspecify.annotations.NullMarked;
