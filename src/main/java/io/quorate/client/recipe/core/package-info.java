/**
 * The logic of the recipes, as state machines without threads, locks, clocks or calls of their own.
 * A core runs only in steps of the {@link io.quorate.client.driver.Driver}, and acts only through
 * its {@link io.quorate.client.driver.Scope}, so the simulator runs it unchanged. Not part of the
 * stable API.
 */
@NullMarked
package io.quorate.client.recipe.core;

import org.jspecify.annotations.NullMarked;
