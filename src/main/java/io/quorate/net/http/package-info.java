/**
 * The connections of the client port: HTTP/1.1 and HTTP/2. Pekko's streams own the socket, its TLS
 * layer and the thread; Netty's codecs turn the bytes into requests and responses.
 */
@NullMarked
package io.quorate.net.http;

import org.jspecify.annotations.NullMarked;
