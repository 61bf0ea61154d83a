/**
 * Flags of a command line as {@code etcdctl} takes them, since scripts rely on every detail: where
 * they may stand, how a value follows, what an error says and what a variable replaces. The rules
 * are those of Go's {@code pflag}.
 */
@NullMarked
package io.quorate.tools.ctl.flags;

import org.jspecify.annotations.NullMarked;
