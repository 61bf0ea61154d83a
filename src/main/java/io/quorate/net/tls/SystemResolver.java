package io.quorate.net.tls;

import io.quorate.net.dns.DnsQuery;
import io.quorate.net.x509.CertificateNames;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.naming.NamingException;

/**
 * Looks up names and addresses. Like Go, it finds all names of an address: those in the hosts file,
 * or else its PTR records. The JDK would give only one, but a pod has one for each service.
 *
 * @param hostsFile the hosts file
 * @param dnsUrl the DNS server for PTR records, as a URL of JNDI
 */
record SystemResolver(Path hostsFile, String dnsUrl) implements PeerAddressCheck.Resolver {
  /** The hosts file and the DNS servers of this machine. */
  static final SystemResolver DEFAULT = new SystemResolver(Path.of("/etc/hosts"), "dns:");

  @Override
  public List<InetAddress> addressesOf(String name) throws IOException {
    return List.of(InetAddress.getAllByName(name));
  }

  @Override
  public List<String> namesOf(InetAddress address) throws IOException {
    try {
      List<String> listed = listedNames(address);
      return (listed.isEmpty() ? DnsQuery.records(dnsUrl, reverseName(address), "PTR") : listed)
          .stream().map(name -> name.replaceFirst("\\.$", "")).toList();
    } catch (NamingException e) {
      throw new IOException("lookup " + address.getHostAddress() + ": " + e.getExplanation(), e);
    }
  }

  private List<String> listedNames(InetAddress address) throws IOException {
    List<String> names = new ArrayList<>();
    if (Files.isReadable(hostsFile)) {
      for (String line : Files.readAllLines(hostsFile, StandardCharsets.ISO_8859_1)) {
        List<String> cells = List.of(line.replaceFirst("#.*", "").strip().split("\\s+", -1));
        if (CertificateNames.address(cells.get(0)).equals(Optional.of(address))) {
          names.addAll(cells.subList(1, cells.size()));
        }
      }
    }
    return names;
  }

  /** The name of the PTR records (RFC 1035, section 3.5; RFC 3596, section 2.5). */
  private static String reverseName(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean isIpv4 = bytes.length == 4;
    StringBuilder name = new StringBuilder();
    for (int i = bytes.length - 1; i >= 0; i--) {
      int value = Byte.toUnsignedInt(bytes[i]);
      name.append(isIpv4 ? value + "." : String.format("%x.%x.", value & 0xf, value >> 4));
    }
    return name + (isIpv4 ? "in-addr.arpa" : "ip6.arpa");
  }
}
