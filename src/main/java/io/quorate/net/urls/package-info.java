/** The URLs of members, as given by flags: parsed, ordered and compared as in etcd. */
@NullMarked
package io.quorate.net.urls;

import org.jspecify.annotations.NullMarked;
