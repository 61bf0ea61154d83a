/** What scripts expect of {@code etcdctl}: bytes as they were typed, Go's JSON, and exit codes. */
@NullMarked
package io.quorate.tools.ctl.text;

import org.jspecify.annotations.NullMarked;
