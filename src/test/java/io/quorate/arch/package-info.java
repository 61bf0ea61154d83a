/** Rules for the repository as a whole: layers, style, the build and the manual. */
@NullMarked
package io.quorate.arch;

import org.jspecify.annotations.NullMarked;
