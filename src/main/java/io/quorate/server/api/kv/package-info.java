/** The KV service, and its senders of responses that are too large to be held in memory. */
@NullMarked
package io.quorate.server.api.kv;

import org.jspecify.annotations.NullMarked;
