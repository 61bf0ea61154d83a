/** What all actor systems of a member share: their configuration and their scheduler. */
@NullMarked
package io.quorate.platform.pekko;

import org.jspecify.annotations.NullMarked;
