/**
 * TLS for the ports of a member: engines from the current files, the stream stage that encrypts and
 * decrypts, and the check of a peer's address. {@code x509} verifies the certificates.
 */
@NullMarked
package io.quorate.net.tls;

import org.jspecify.annotations.NullMarked;
