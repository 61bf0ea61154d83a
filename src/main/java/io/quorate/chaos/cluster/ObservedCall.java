package io.quorate.chaos.cluster;

import com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/**
 * A call of a client, as its proxy saw it. Each response to a keep-alive counts as a call.
 *
 * @param instance the name of the client's proxies, or {@link DirectedLink#CLIENT}
 * @param method such as {@code KV/Put}; empty if the connection does not carry gRPC
 * @param request null if it is none of a known method, or is too large
 * @param response null if there was none, too
 * @param error the member's error, or why there was no response; empty on success
 * @param sentNanos when the client sent it, by {@link System#nanoTime}
 * @param isLate whether a fault held it back until the client had lost its leases
 */
public record ObservedCall(
    String instance,
    String method,
    @Nullable MessageLite request,
    @Nullable MessageLite response,
    String error,
    long sentNanos,
    boolean isLate) {}
