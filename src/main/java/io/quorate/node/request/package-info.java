/** Client requests in flight: proposals, linearizable reads, and their completions. */
@NullMarked
package io.quorate.node.request;

import org.jspecify.annotations.NullMarked;
