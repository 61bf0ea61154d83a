/** Keeps what compactions remove, beside the store and outside consensus. */
@NullMarked
package io.quorate.node.undo;

import org.jspecify.annotations.NullMarked;
