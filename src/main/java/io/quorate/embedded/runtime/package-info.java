/** The implementation of embedded clusters, which may be isolated. Internal. */
@NullMarked
package io.quorate.embedded.runtime;

import org.jspecify.annotations.NullMarked;
