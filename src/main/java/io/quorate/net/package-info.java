/** The wire: sockets, TLS, HTTP and gRPC for clients, the peer protocol, and discovery. */
@NullMarked
package io.quorate.net;

import org.jspecify.annotations.NullMarked;
