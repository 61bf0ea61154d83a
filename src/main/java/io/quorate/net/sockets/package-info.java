/**
 * Connections as streams of bytes: over TCP, and over the sockets of a machine that have a path in
 * its file system.
 */
@NullMarked
package io.quorate.net.sockets;

import org.jspecify.annotations.NullMarked;
