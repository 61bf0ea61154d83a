/**
 * Decides what a restore does. The {@link io.quorate.tools.backup.plan.Planner} takes the catalog
 * of a target and a request, and returns a plan, or the choices. It has no effects, and reads no
 * clock. A {@link io.quorate.tools.backup.plan.Manifest} saves a plan for the other members.
 */
@NullMarked
package io.quorate.tools.backup.plan;

import org.jspecify.annotations.NullMarked;
