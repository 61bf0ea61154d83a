/**
 * HTML pages without external resources, for the reports of the chaos harness and the benchmarks.
 */
@NullMarked
package io.quorate.platform.html;

import org.jspecify.annotations.NullMarked;
