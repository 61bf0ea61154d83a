/** Loggers whose fields reach every log, whoever has configured it. */
@NullMarked
package io.quorate.platform.log;

import org.jspecify.annotations.NullMarked;
