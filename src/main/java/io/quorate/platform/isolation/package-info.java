/** The class loader that hides a member's libraries in {@code quorate-test}. */
@NullMarked
package io.quorate.platform.isolation;

import org.jspecify.annotations.NullMarked;
