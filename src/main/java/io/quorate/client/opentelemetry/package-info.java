/** Spans of the client for the OpenTelemetry API, which the application provides. */
@NullMarked
package io.quorate.client.opentelemetry;

import org.jspecify.annotations.NullMarked;
