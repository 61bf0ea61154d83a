/**
 * The one driver of all recipes. It owns what their cores must not: threads, timers, calls and the
 * log. It has one retry policy ({@link io.quorate.client.driver.Trouble}), one rule for the code of
 * the application ({@link io.quorate.client.driver.UserCode}), and one way to end ({@link
 * io.quorate.client.driver.Lifetime}). Not part of the stable API.
 */
@NullMarked
package io.quorate.client.driver;

import org.jspecify.annotations.NullMarked;
