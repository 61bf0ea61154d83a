/** The URLs of members, as flags give them: parsed, ordered and compared as in etcd. */
@NullMarked
package io.quorate.net.urls;

import org.jspecify.annotations.NullMarked;
