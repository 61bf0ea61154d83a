/**
 * The data directory of a member: its lock, its identity, and how a snapshot is restored into one.
 */
@NullMarked
package io.quorate.node.datadir;

import org.jspecify.annotations.NullMarked;
