/** What the command lines of all tools share. */
@NullMarked
package io.quorate.platform.process;

import org.jspecify.annotations.NullMarked;
