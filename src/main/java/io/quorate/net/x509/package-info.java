/**
 * Parsing of certificates and keys, and verification of certificate chains. Members and the client
 * share it, so it uses only {@code base} and the JDK.
 */
@NullMarked
package io.quorate.net.x509;

import org.jspecify.annotations.NullMarked;
