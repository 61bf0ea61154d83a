/** What all actor systems of a member share: the way they are configured. */
@NullMarked
package io.quorate.platform.pekko;

import org.jspecify.annotations.NullMarked;
