/** {@code quorate utl snapshot}. */
@NullMarked
package io.quorate.tools.utl.snapshot;

import org.jspecify.annotations.NullMarked;
