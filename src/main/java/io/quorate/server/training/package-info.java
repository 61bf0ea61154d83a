/** The training run, in which the JVM records the classes for the CDS archive. */
@NullMarked
package io.quorate.server.training;

import org.jspecify.annotations.NullMarked;
