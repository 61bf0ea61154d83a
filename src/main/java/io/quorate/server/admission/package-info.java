/** Admission control for client calls: budgets, fair queues and load shedding. */
@NullMarked
package io.quorate.server.admission;

import org.jspecify.annotations.NullMarked;
