/**
 * Chaos tests as a JUnit Jupiter extension: {@link io.quorate.chaos.junit.ChaosTest}. Needs Jupiter
 * 5.12.1 or newer, and Linux.
 */
@NullMarked
package io.quorate.chaos.junit;

import org.jspecify.annotations.NullMarked;
