/** The RPCs of the client port, and the policy of each. */
@NullMarked
package io.quorate.server.rpc;

import org.jspecify.annotations.NullMarked;
