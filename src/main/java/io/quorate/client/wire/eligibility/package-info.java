/**
 * The rules for which members get calls, and for when the store counts as replaced. They use no
 * clock, thread or connection. Not part of the client's API.
 */
@NullMarked
package io.quorate.client.wire.eligibility;

import org.jspecify.annotations.NullMarked;
