/** The command-line tools: {@code quorate ctl}, {@code quorate utl} and {@code quorate bench}. */
@NullMarked
package io.quorate.tools;

import org.jspecify.annotations.NullMarked;
