/**
 * Distributed tracing of requests. Only its classes use OpenTelemetry, and they are loaded only
 * when a flag enables it.
 */
@NullMarked
package io.quorate.server.ops.tracing;

import org.jspecify.annotations.NullMarked;
