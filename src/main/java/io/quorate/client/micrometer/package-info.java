/** Metrics of the client for Micrometer, which the application provides. */
@NullMarked
package io.quorate.client.micrometer;

import org.jspecify.annotations.NullMarked;
