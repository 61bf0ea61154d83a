/** {@code quorate ctl revert}: its flags and its output, around {@code tools.revert}. */
@NullMarked
package io.quorate.tools.ctl.undo;

import org.jspecify.annotations.NullMarked;
