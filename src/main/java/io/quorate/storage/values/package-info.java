/** What stored values are: compressed objects of Kubernetes, and secrets. */
@NullMarked
package io.quorate.storage.values;

import org.jspecify.annotations.NullMarked;
