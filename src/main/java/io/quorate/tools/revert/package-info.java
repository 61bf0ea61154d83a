/**
 * Puts keys back as they were, while the cluster runs, for {@code quorate ctl revert} and the
 * console. A {@link io.quorate.tools.revert.Revert} compares a state of a {@link
 * io.quorate.tools.revert.Timeline} with the present one, writes the differences in guarded
 * transactions, and checks the result. Its memory depends only on the number of objects in a
 * namespace.
 */
@NullMarked
package io.quorate.tools.revert;

import org.jspecify.annotations.NullMarked;
