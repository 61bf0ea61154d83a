/** etcd's on-disk format, and conversion to and from Quorate's. */
@NullMarked
package io.quorate.node.etcdformat;

import org.jspecify.annotations.NullMarked;
