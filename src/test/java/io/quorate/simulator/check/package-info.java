/** The models and invariants that each simulated run is checked against. */
@NullMarked
package io.quorate.simulator.check;

import org.jspecify.annotations.NullMarked;
