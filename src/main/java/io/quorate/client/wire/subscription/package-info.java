/** Connects streaming calls to subscribers of Reactive Streams. */
@NullMarked
package io.quorate.client.wire.subscription;

import org.jspecify.annotations.NullMarked;
