/** Free ports for members that are started on this machine. */
@NullMarked
package io.quorate.platform.freeports;

import org.jspecify.annotations.NullMarked;
