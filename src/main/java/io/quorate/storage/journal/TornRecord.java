package io.quorate.storage.journal;

import java.nio.file.Path;

/**
 * The incomplete last record that a log had when it was opened, and has no more.
 *
 * @param file its segment
 * @param offset where it began, and the segment ends now, in bytes
 * @param bytes how much of it was there
 */
record TornRecord(Path file, long offset, long bytes) {}
