/** The interface between the API and its isolated implementation. Internal. */
@NullMarked
package io.quorate.junit.spi;

import org.jspecify.annotations.NullMarked;
