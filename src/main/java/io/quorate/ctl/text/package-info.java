/** What scripts expect of {@code etcdctl}: bytes as they were typed, Go's JSON, and exit codes. */
@NullMarked
package io.quorate.ctl.text;

import org.jspecify.annotations.NullMarked;
