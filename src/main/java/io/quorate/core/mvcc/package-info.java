/**
 * Keys, their revisions, and what reads and writes them: etcd's multi-version concurrency control
 * over memtables and a port to the disk.
 */
@NullMarked
package io.quorate.core.mvcc;

import org.jspecify.annotations.NullMarked;
