/** The conversion of etcd's request messages into commands of the state machine. */
@NullMarked
package io.quorate.node.commands;

import org.jspecify.annotations.NullMarked;
