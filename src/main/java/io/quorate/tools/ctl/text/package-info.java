/**
 * Conventions of {@code etcdctl} that scripts rely on: raw argument bytes, Go's JSON, and exit
 * codes.
 */
@NullMarked
package io.quorate.tools.ctl.text;

import org.jspecify.annotations.NullMarked;
