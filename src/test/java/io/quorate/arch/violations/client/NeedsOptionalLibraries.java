package io.quorate.arch.violations.client;

import io.micrometer.core.instrument.Counter;
import org.springframework.context.Lifecycle;

/** Makes the client depend on libraries that applications may lack. */
interface NeedsOptionalLibraries extends Lifecycle {
  Counter calls();
}
