/** The audit log: who has changed what, and who was refused. Loaded only if a flag enables it. */
@NullMarked
package io.quorate.server.ops.audit;

import org.jspecify.annotations.NullMarked;
