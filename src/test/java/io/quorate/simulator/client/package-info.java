/** The simulated clients: requests, leases and watches. */
@NullMarked
package io.quorate.simulator.client;

import org.jspecify.annotations.NullMarked;
