/**
 * Shows keys and values to people: JSON, YAML, text, bytes and the objects of Kubernetes. It only
 * decodes, and needs nothing but {@code base} and the JDK.
 */
@NullMarked
package io.quorate.tools.values;

import org.jspecify.annotations.NullMarked;
