/**
 * A cluster of real member processes on this machine, behind proxies and on disks that can fail.
 * All faults are injected with Linux facilities, so they work with any program that accepts etcd's
 * flags. Faults that need root or a missing program are skipped with a one-line message.
 */
@NullMarked
package io.quorate.chaos.cluster;

import org.jspecify.annotations.NullMarked;
