/** Simple majorities and joint quorums, as pure functions. */
@NullMarked
package io.quorate.core.raft.quorum;

import org.jspecify.annotations.NullMarked;
