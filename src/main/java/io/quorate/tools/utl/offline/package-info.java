/** The commands for the files of a stopped member. */
@NullMarked
package io.quorate.tools.utl.offline;

import org.jspecify.annotations.NullMarked;
