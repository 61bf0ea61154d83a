/**
 * Reports of a run: an HTML page with diagrams, and a summary for the terminal. They read a history
 * once, and have no side effects except for the written file. The size of a report is bounded,
 * however long the run.
 */
@NullMarked
package io.quorate.chaos.report;

import org.jspecify.annotations.NullMarked;
