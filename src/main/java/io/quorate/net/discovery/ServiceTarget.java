package io.quorate.net.discovery;

import io.quorate.base.Url;

/**
 * A member that a lookup has found.
 *
 * @param host the host of its peer URL
 * @param port the port of its peer URL
 * @param address the address of the host if the lookup has returned it, otherwise the host
 */
record ServiceTarget(String host, int port, String address) {
  ServiceTarget(String host, int port) {
    this(host, port, host);
  }

  String authority() {
    return Url.authority(host, port);
  }
}
