/**
 * Fixtures that tests of several packages share: servers in child processes, a plain gRPC client,
 * loads, TCP proxies and data-driven scripts.
 */
@NullMarked
package io.quorate.testkit;

import org.jspecify.annotations.NullMarked;
