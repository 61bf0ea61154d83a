/** A simulated member: the real cores, driven as the actors drive them, on a simulated disk. */
@NullMarked
package io.quorate.simulator.member;

import org.jspecify.annotations.NullMarked;
