/** What the command-line tools share: exit codes, errors, progress, tables, saving a snapshot. */
@NullMarked
package io.quorate.tools.cli;

import org.jspecify.annotations.NullMarked;
