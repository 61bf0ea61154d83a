/**
 * The files of members that do not run: a stopped member is checked, repaired, made smaller and
 * shown. The packages that own the formats read and write them.
 */
@NullMarked
package io.quorate.tools.offline;

import org.jspecify.annotations.NullMarked;
