/** Sorts more rows than fit into memory. */
@NullMarked
package io.quorate.storage.sort;

import org.jspecify.annotations.NullMarked;
