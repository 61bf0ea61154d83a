/**
 * {@code quorate console}: a client of a cluster that serves a page on loopback. {@code Guard}
 * decides who may ask, {@code Routes} lists what can be asked, and the page itself is in the
 * resources of this package.
 */
@NullMarked
package io.quorate.tools.console;

import org.jspecify.annotations.NullMarked;
