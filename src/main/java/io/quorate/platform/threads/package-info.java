/** Background threads. */
@NullMarked
package io.quorate.platform.threads;

import org.jspecify.annotations.NullMarked;
