/**
 * The bridge between the transport and the handlers that Pekko gRPC generates. A call reaches it
 * after the limits, the deadline and the interceptors; the handler then selects the method of the
 * service, decodes the request, and encodes the response or the status.
 */
@NullMarked
package io.quorate.net.grpc.pekko;

import org.jspecify.annotations.NullMarked;
