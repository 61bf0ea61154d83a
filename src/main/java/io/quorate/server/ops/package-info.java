/** Observability: HTTP endpoints, logs and traces. */
@NullMarked
package io.quorate.server.ops;

import org.jspecify.annotations.NullMarked;
