/** A reader and a writer of bbolt's file format, in which etcd keeps its store. */
@NullMarked
package io.quorate.node.etcdformat.bbolt;

import org.jspecify.annotations.NullMarked;
