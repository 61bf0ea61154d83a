/**
 * The store on disk, in LMDB: one writer, many readers, each commit synced. No LMDB type leaves
 * this package; its buffers are copied before their transaction ends.
 */
@NullMarked
package io.quorate.storage.lmdb;

import org.jspecify.annotations.NullMarked;
