/** What stored values are: the objects of Kubernetes, their kinds and their compression. */
@NullMarked
package io.quorate.storage.values;

import org.jspecify.annotations.NullMarked;
