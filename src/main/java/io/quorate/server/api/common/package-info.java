/** What the services share: the identity of a client, quotas, and the header of a response. */
@NullMarked
package io.quorate.server.api.common;

import org.jspecify.annotations.NullMarked;
