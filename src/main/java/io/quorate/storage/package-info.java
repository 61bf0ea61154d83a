/** The files on disk: the journal holds the Raft log, and LMDB holds the revisions. */
@NullMarked
package io.quorate.storage;

import org.jspecify.annotations.NullMarked;
