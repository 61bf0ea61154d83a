/**
 * gRPC and plain HTTP on the client port. The threads of connections call the handlers, which must
 * not block; responses may come from any thread.
 */
@NullMarked
package io.quorate.net.grpc;

import org.jspecify.annotations.NullMarked;
