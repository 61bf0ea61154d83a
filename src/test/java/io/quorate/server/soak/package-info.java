/** A test that runs one cluster for a long time, and looks for resources that keep growing. */
@NullMarked
package io.quorate.server.soak;

import org.jspecify.annotations.NullMarked;
