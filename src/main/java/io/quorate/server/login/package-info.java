/** Logins: who a request acts for, by password, token or certificate. */
@NullMarked
package io.quorate.server.login;

import org.jspecify.annotations.NullMarked;
