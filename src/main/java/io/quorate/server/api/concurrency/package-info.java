/** The Lock and Election services, which call the other services on behalf of their clients. */
@NullMarked
package io.quorate.server.api.concurrency;

import org.jspecify.annotations.NullMarked;
