/** Measures what a fault costs a client that knows all members and picks them blindly. */
@NullMarked
package io.quorate.chaos.availability;

import org.jspecify.annotations.NullMarked;
