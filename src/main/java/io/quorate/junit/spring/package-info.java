/** Points a Spring context at the cluster of its test. Internal. */
@NullMarked
package io.quorate.junit.spring;

import org.jspecify.annotations.NullMarked;
