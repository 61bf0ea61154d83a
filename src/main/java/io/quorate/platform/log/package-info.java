/**
 * Loggers whose fields reach every log, whoever has configured it, and the progress of long work.
 */
@NullMarked
package io.quorate.platform.log;

import org.jspecify.annotations.NullMarked;
