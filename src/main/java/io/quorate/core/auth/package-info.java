/**
 * Users, roles and their permissions, as replicated state: which user may do what. It knows no
 * clock and no I/O; logins and tokens are the business of {@code server.auth}.
 */
@NullMarked
package io.quorate.core.auth;

import org.jspecify.annotations.NullMarked;
