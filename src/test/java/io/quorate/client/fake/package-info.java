/** Fake members and faulty proxies for the tests of the client. */
@NullMarked
package io.quorate.client.fake;

import org.jspecify.annotations.NullMarked;
