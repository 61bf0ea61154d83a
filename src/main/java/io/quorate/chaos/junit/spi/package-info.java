/** The interface between the extension and the isolated harness. Internal. */
@NullMarked
package io.quorate.chaos.junit.spi;

import org.jspecify.annotations.NullMarked;
