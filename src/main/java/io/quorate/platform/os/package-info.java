/** The operating system, and what it knows about this process. */
@NullMarked
package io.quorate.platform.os;

import org.jspecify.annotations.NullMarked;
