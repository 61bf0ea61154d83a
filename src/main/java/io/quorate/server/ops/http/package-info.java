/** Plain HTTP on the client port: version, health, metrics, and the state of the fleet. */
@NullMarked
package io.quorate.server.ops.http;

import org.jspecify.annotations.NullMarked;
