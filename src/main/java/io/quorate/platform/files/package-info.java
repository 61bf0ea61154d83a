/** File utilities shared by several packages. */
@NullMarked
package io.quorate.platform.files;

import org.jspecify.annotations.NullMarked;
