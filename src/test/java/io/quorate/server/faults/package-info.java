/** Whole servers under faults: crashes, damaged disks, small heaps and misbehaving clients. */
@NullMarked
package io.quorate.server.faults;

import org.jspecify.annotations.NullMarked;
