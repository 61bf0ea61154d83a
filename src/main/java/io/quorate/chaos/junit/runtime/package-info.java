/** The harness behind the extension, which may be isolated. Internal. */
@NullMarked
package io.quorate.chaos.junit.runtime;

import org.jspecify.annotations.NullMarked;
