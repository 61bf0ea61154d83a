/** What a member does because it is a pod of a StatefulSet. */
@NullMarked
package io.quorate.server.bootstrap.kubernetes;

import org.jspecify.annotations.NullMarked;
