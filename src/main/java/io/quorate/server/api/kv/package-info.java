/**
 * The services that read and write keys, KV and Inspect, and the senders of responses that are too
 * large to be held in memory.
 */
@NullMarked
package io.quorate.server.api.kv;

import org.jspecify.annotations.NullMarked;
