/**
 * Offline operations on the files of a stopped member: verify, repair, defragment and dump. The
 * packages that own the formats read and write them.
 */
@NullMarked
package io.quorate.tools.offline;

import org.jspecify.annotations.NullMarked;
