/**
 * Puts keys back as they were, while the cluster runs, for {@code quorate ctl revert} and the
 * console. A {@link io.quorate.tools.revert.RevertPlan} compares an earlier state with the present
 * one, and a {@link io.quorate.tools.revert.RevertWriter} writes the differences in guarded
 * transactions. Both use only etcd's API, and memory that does not depend on the number of keys.
 */
@NullMarked
package io.quorate.tools.revert;

import org.jspecify.annotations.NullMarked;
