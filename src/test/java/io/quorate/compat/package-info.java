/**
 * Tests that compare Quorate with etcd, or run third-party clients against it.
 *
 * <p>The server under test is a command line that accepts etcd's flags, so that each test can also
 * run with etcd itself (see {@link io.quorate.testkit.Servers}).
 */
@NullMarked
package io.quorate.compat;

import org.jspecify.annotations.NullMarked;
