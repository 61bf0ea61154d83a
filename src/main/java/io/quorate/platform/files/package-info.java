/** What files of several packages have in common. */
@NullMarked
package io.quorate.platform.files;

import org.jspecify.annotations.NullMarked;
