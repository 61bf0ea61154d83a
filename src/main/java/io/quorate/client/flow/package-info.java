/**
 * Subscriptions that follow the rules of Reactive Streams, for all publishers of the client, and
 * the timers and retries of its recipes. Not part of the client's API; it may change at any time.
 */
@NullMarked
package io.quorate.client.flow;

import org.jspecify.annotations.NullMarked;
