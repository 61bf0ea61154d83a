/** The replication progress of each follower, and the flow control of appends. */
@NullMarked
package io.quorate.core.raft.progress;

import org.jspecify.annotations.NullMarked;
