package io.quorate.client.codec;

import java.util.List;

/**
 * The result of {@link TypedClient#range}.
 *
 * @param revision the latest revision of the store at the time of the read
 * @param values the keys in the requested order
 * @param count the number of keys in the range, regardless of the limit
 * @param more whether more keys exist beyond the limit
 */
public record TypedRange<T>(long revision, List<TypedValue<T>> values, long count, boolean more) {}
