/** The Watch service, and its encoder of events. */
@NullMarked
package io.quorate.server.api.watch;

import org.jspecify.annotations.NullMarked;
