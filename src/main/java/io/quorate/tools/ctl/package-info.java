/**
 * The command line {@code quorate ctl}, a drop-in for {@code etcdctl} 3.7.5. It needs only the
 * client, and loads few classes, since most runs are one short request.
 */
@NullMarked
package io.quorate.tools.ctl;

import org.jspecify.annotations.NullMarked;
