/**
 * Multi-version concurrency control as in etcd: keys, revisions, ranges and transactions, over
 * memtables and an interface to the disk.
 */
@NullMarked
package io.quorate.core.mvcc;

import org.jspecify.annotations.NullMarked;
