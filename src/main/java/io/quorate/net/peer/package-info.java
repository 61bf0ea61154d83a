/**
 * The TCP connections between members: Raft messages, requests with responses, and bulk transfers,
 * each on separate connections so that none delays another. This package does not interpret
 * requests and transfers.
 */
@NullMarked
package io.quorate.net.peer;

import org.jspecify.annotations.NullMarked;
