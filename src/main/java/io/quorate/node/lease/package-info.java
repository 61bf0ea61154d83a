/** The lease actor, and its interface to the member. */
@NullMarked
package io.quorate.node.lease;

import org.jspecify.annotations.NullMarked;
