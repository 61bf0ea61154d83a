/** {@code quorate utl backup}. */
@NullMarked
package io.quorate.tools.utl.backup;

import org.jspecify.annotations.NullMarked;
