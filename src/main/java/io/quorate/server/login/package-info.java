/** Authentication of requests by password, token or client certificate. */
@NullMarked
package io.quorate.server.login;

import org.jspecify.annotations.NullMarked;
