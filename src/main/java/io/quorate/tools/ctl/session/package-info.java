/** One run of {@code quorate ctl}: its command, its global flags and its connections. */
@NullMarked
package io.quorate.tools.ctl.session;

import org.jspecify.annotations.NullMarked;
