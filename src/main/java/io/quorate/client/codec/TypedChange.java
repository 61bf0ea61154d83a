package io.quorate.client.codec;

import io.quorate.base.Bytes;
import java.util.Optional;

/**
 * A change of one key.
 *
 * @param key the key that was put or deleted
 * @param revision the revision of the change
 * @param current the key after the change; empty if it was deleted
 * @param previous the key before the change, if that was requested and is not compacted
 */
public record TypedChange<T>(
    Bytes key, long revision, Optional<TypedValue<T>> current, Optional<TypedValue<T>> previous) {}
