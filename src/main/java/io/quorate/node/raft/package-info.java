/** The actor around the Raft core, and the one that makes its log durable. */
@NullMarked
package io.quorate.node.raft;

import org.jspecify.annotations.NullMarked;
