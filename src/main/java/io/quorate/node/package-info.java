/**
 * A cluster member. {@link io.quorate.node.Node} assembles it from the packages below. Most of
 * these contain an actor around a pure core: the actor translates messages, calls its core and
 * executes the result.
 */
@NullMarked
package io.quorate.node;

import org.jspecify.annotations.NullMarked;
