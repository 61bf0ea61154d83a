/**
 * Typed values: a {@link io.quorate.client.codec.Codec} converts them to and from bytes. {@link
 * io.quorate.client.Client#typed} is the entry point.
 */
@NullMarked
package io.quorate.client.codec;

import org.jspecify.annotations.NullMarked;
