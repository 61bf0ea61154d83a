/** The watch actor, and its access to past events. */
@NullMarked
package io.quorate.node.watch;

import org.jspecify.annotations.NullMarked;
