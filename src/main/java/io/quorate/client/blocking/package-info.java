/**
 * The client for programs that wait, on platform or virtual threads. {@link
 * io.quorate.client.Client#blocking} is the entry point.
 */
@NullMarked
package io.quorate.client.blocking;

import org.jspecify.annotations.NullMarked;
