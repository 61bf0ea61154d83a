/**
 * The server configuration from flags, environment variables or a YAML file, parsed and validated
 * as in etcd 3.7.5.
 */
@NullMarked
package io.quorate.server.config;

import org.jspecify.annotations.NullMarked;
