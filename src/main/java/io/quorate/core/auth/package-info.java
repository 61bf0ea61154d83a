/**
 * Role-based access control as replicated state: users, roles and permissions. It uses no clock or
 * I/O; {@code server.login} handles logins and tokens.
 */
@NullMarked
package io.quorate.core.auth;

import org.jspecify.annotations.NullMarked;
