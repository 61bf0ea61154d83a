/** The values of keys, and their compression. */
@NullMarked
package io.quorate.core.mvcc.value;

import org.jspecify.annotations.NullMarked;
