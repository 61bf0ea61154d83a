/** The interface between the API and its isolated implementation. Internal. */
@NullMarked
package io.quorate.embedded.spi;

import org.jspecify.annotations.NullMarked;
