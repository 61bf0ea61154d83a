/**
 * The nemesis: a seeded schedule of faults, their injection, and the evidence that they took
 * effect.
 */
@NullMarked
package io.quorate.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
