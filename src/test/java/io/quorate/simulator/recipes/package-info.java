/** Simulated programs that use the real Java client and its recipes, and the checks of these. */
@NullMarked
package io.quorate.simulator.recipes;

import org.jspecify.annotations.NullMarked;
