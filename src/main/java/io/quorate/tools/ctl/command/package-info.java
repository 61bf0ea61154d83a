/**
 * The commands of {@code quorate ctl}. Names, flags, messages and output are those of {@code
 * etcdctl} 3.7.5.
 */
@NullMarked
package io.quorate.tools.ctl.command;

import org.jspecify.annotations.NullMarked;
