/**
 * Auto-configuration for Spring Boot 4: a {@link io.quorate.client.Client} from the properties
 * {@code quorate.client.*}, and a health indicator. Only Spring loads this package.
 */
@NullMarked
package io.quorate.client.spring;

import org.jspecify.annotations.NullMarked;
