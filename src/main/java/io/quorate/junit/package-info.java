/**
 * Clusters for tests with JUnit Jupiter: {@link io.quorate.junit.QuorateTest} and {@link
 * io.quorate.junit.QuorateExtension}. Requires Jupiter 5.12.1 or newer. Only this package and
 * {@code io.quorate.chaos.junit} depend on JUnit, which is present in tests only.
 */
@NullMarked
package io.quorate.junit;

import org.jspecify.annotations.NullMarked;
