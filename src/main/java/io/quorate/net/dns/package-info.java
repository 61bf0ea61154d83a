/** Queries for DNS records that the resolver of the JDK does not offer. */
@NullMarked
package io.quorate.net.dns;

import org.jspecify.annotations.NullMarked;
