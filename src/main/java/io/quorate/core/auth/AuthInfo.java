package io.quorate.core.auth;

/**
 * Who a request acts for.
 *
 * @param revision the revision of users and roles at which the user logged in; 0 with a certificate
 */
public record AuthInfo(String username, long revision) {}
