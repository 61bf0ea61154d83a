/** Connections as byte streams, over TCP and Unix domain sockets. */
@NullMarked
package io.quorate.net.sockets;

import org.jspecify.annotations.NullMarked;
