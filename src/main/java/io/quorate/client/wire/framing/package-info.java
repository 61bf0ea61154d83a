/** The bytes of gRPC messages and statuses on a connection. Not part of the client's API. */
@NullMarked
package io.quorate.client.wire.framing;

import org.jspecify.annotations.NullMarked;
