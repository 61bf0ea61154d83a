/** What the command lines of all tools share. */
@NullMarked
package io.quorate.cli;

import org.jspecify.annotations.NullMarked;
