/** Bootstrap and scaling of members that are pods of a StatefulSet. */
@NullMarked
package io.quorate.server.bootstrap.kubernetes;

import org.jspecify.annotations.NullMarked;
