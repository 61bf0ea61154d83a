/** The account of a member's heap, to which everything is charged whose size clients decide. */
@NullMarked
package io.quorate.platform.heap;

import org.jspecify.annotations.NullMarked;
