/** What a process needs from its operating system: files, free ports, arguments and metrics. */
@NullMarked
package io.quorate.platform;

import org.jspecify.annotations.NullMarked;
