/** The flags and arguments that several commands take. */
@NullMarked
package io.quorate.tools.utl.flags;

import org.jspecify.annotations.NullMarked;
