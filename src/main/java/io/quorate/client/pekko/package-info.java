/**
 * The client for Pekko: sources for Streams, a lease for Coordination and a method for Discovery.
 * Each class needs only the Pekko module that it serves. This is the only client package that
 * exposes Pekko types.
 */
@NullMarked
package io.quorate.client.pekko;

import org.jspecify.annotations.NullMarked;
