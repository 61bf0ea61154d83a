/** What commands print, in the output formats of {@code etcdctl}. */
@NullMarked
package io.quorate.tools.ctl.output;

import org.jspecify.annotations.NullMarked;
