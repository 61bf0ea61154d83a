package io.quorate.net.grpc;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Paths without empty segments, {@code .} and {@code ..}. etcd redirects a request to this form, on
 * which clients rely that append {@code /v3/...} to an endpoint with a slash at its end.
 */
final class CleanPath {
  private CleanPath() {}

  /** The clean form of {@code path}; a slash at its end stays. */
  static String of(String path) {
    if (!path.startsWith("/") || !(path.contains("//") || path.contains("/."))) {
      return path;
    }
    Deque<String> kept = new ArrayDeque<>();
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..")) {
        kept.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        // A browser would take a backslash at the beginning for that of another host.
        kept.add(segment.replace("\\", "%5C"));
      }
    }
    return "/" + String.join("/", kept) + (path.endsWith("/") && !kept.isEmpty() ? "/" : "");
  }
}
