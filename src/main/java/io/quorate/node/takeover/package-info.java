/** The conversion of a stopped etcd cluster, before its members start. */
@NullMarked
package io.quorate.node.takeover;

import org.jspecify.annotations.NullMarked;
