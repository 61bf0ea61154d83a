/** The client for Pekko Streams; the only client package that exposes Pekko types. */
@NullMarked
package io.quorate.client.pekko;

import org.jspecify.annotations.NullMarked;
