/** The store of etcd on disk, and how it becomes one of Quorate and back. */
@NullMarked
package io.quorate.tools.etcdformat;

import org.jspecify.annotations.NullMarked;
