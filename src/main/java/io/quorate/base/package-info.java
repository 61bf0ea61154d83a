/** Value types and assertions used by all packages; no I/O, clocks or threads. */
@NullMarked
package io.quorate.base;

import org.jspecify.annotations.NullMarked;
