/**
 * What a store contains and who loads it, for {@code quorate ctl} and the console. {@link
 * io.quorate.tools.inspect.Inspector} calls Quorate's Inspect service, and derives what it can from
 * etcd's API where a member lacks that service.
 */
@NullMarked
package io.quorate.tools.inspect;

import org.jspecify.annotations.NullMarked;
