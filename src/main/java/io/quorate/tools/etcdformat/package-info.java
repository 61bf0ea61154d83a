/** etcd's on-disk format, and conversion to and from Quorate's. */
@NullMarked
package io.quorate.tools.etcdformat;

import org.jspecify.annotations.NullMarked;
