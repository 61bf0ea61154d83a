package io.quorate.net.peer;

/** A way to open a connection to a peer: dialling one of its URLs, or asking it to call back. */
sealed interface Route permits PeerUrl, Callbacks {}
