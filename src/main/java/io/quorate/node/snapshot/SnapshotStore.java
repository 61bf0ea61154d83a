package io.quorate.node.snapshot;

import io.quorate.node.store.ReaderBudget;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The store that snapshots are read from, and beside which received ones are built.
 *
 * @param disk the store
 * @param bytes estimates the disk space that a snapshot takes at its receiver; may block
 * @param checkpoint forces a checkpoint
 * @param budget what a snapshot that is being sent draws on
 * @param room tells whether the disk can take a snapshot
 * @param onReceived is called when a snapshot is complete, before it is installed
 * @param requests changes with each request, to which the sending of a snapshot yields
 * @param chunkBytes the size of the rows in one chunk
 */
public record SnapshotStore(
    LmdbStore disk,
    LongSupplier bytes,
    Supplier<? extends CompletionStage<?>> checkpoint,
    ReaderBudget budget,
    SnapshotRoom room,
    Runnable onReceived,
    LongSupplier requests,
    int chunkBytes) {}
