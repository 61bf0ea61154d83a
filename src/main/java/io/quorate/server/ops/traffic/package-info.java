/** Who loads a member, and which of their calls were slow. */
@NullMarked
package io.quorate.server.ops.traffic;

import org.jspecify.annotations.NullMarked;
