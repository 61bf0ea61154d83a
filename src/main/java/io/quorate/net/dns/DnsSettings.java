package io.quorate.net.dns;

import java.nio.file.Path;

/**
 * How names are looked up.
 *
 * @param server host and port of the DNS server; empty for those of the system
 * @param resolvConf the file with the search domains
 */
public record DnsSettings(String server, Path resolvConf) {
  /** The settings of this machine. */
  public static final DnsSettings SYSTEM = new DnsSettings("", Path.of("/etc/resolv.conf"));
}
