/** What a client needs from the world: calls, streams, time and threads. */
@NullMarked
package io.quorate.client.wire.transport;

import org.jspecify.annotations.NullMarked;
