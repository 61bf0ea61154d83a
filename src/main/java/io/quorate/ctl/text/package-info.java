/** What scripts expect of {@code etcdctl}: Go's notation of JSON, and the exit codes. */
@NullMarked
package io.quorate.ctl.text;

import org.jspecify.annotations.NullMarked;
