/** The commands that move data from and to etcd: import, export and live migration. */
@NullMarked
package io.quorate.tools.utl.migrate;

import org.jspecify.annotations.NullMarked;
