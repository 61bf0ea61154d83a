package io.quorate.base;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Reads IP addresses as Go's {@code netip.ParseAddr} does (RFC 4291, 2.2). Does no lookup. */
public final class IpAddresses {
  private static final int GROUPS = 8;
  private static final int GROUP_DIGITS_MAX = 4;
  private static final int OCTETS = 4;
  private static final int OCTET_DIGITS_MAX = 3;
  private static final int OCTET_MAX = 255;

  /** The beginning of an IPv4 address in the form of IPv6. */
  private static final String MAPPED = "0:0:0:0:0:ffff:";

  private IpAddresses() {}

  /**
   * One text for all spellings of an address, to compare them: eight groups without leading zeros,
   * and the zone if there is one. Empty if {@code host} is no address.
   *
   * @param host IPv6 without brackets
   */
  public static Optional<String> canonical(String host) {
    if (!host.contains(":")) {
      return ipv4Groups(host).map(groups -> MAPPED + String.join(":", groups));
    }
    int percent = host.indexOf('%');
    String zone = percent < 0 ? "" : host.substring(percent);
    if (zone.equals("%")) {
      return Optional.empty();
    }
    return ipv6Groups(host.substring(0, host.length() - zone.length()))
        .map(groups -> String.join(":", groups) + zone);
  }

  private static Optional<List<String>> ipv6Groups(String address) {
    int gap = address.indexOf("::");
    if (gap < 0) {
      return groups(address, true).filter(all -> all.size() == GROUPS);
    }
    Optional<List<String>> head = groups(address.substring(0, gap), false);
    Optional<List<String>> tail = groups(address.substring(gap + 2), true);
    if (head.isEmpty() || tail.isEmpty() || head.get().size() + tail.get().size() >= GROUPS) {
      return Optional.empty();
    }
    List<String> all = new ArrayList<>(head.get());
    all.addAll(Collections.nCopies(GROUPS - all.size() - tail.get().size(), "0"));
    all.addAll(tail.get());
    return Optional.of(all);
  }

  private static Optional<List<String>> groups(String text, boolean mayEndInIpv4) {
    List<String> groups = new ArrayList<>();
    String[] parts = text.isEmpty() ? new String[0] : text.split(":", -1);
    for (int i = 0; i < parts.length; i++) {
      if (isNumber(parts[i], "0123456789abcdefABCDEF", GROUP_DIGITS_MAX)) {
        groups.add(Integer.toHexString(Integer.parseInt(parts[i], 16)));
        continue;
      }
      Optional<List<String>> ipv4 = ipv4Groups(parts[i]);
      if (!mayEndInIpv4 || i < parts.length - 1 || ipv4.isEmpty()) {
        return Optional.empty();
      }
      groups.addAll(ipv4.get());
    }
    return Optional.of(groups);
  }

  private static Optional<List<String>> ipv4Groups(String text) {
    String[] octets = text.split("\\.", -1);
    if (octets.length != OCTETS) {
      return Optional.empty();
    }
    int bits = 0;
    for (String octet : octets) {
      // Some programs read a leading zero as octal.
      if (!isNumber(octet, "0123456789", OCTET_DIGITS_MAX)
          || (octet.length() > 1 && octet.startsWith("0"))
          || Integer.parseInt(octet) > OCTET_MAX) {
        return Optional.empty();
      }
      bits = bits << Byte.SIZE | Integer.parseInt(octet);
    }
    return Optional.of(
        List.of(Integer.toHexString(bits >>> Short.SIZE), Integer.toHexString(bits & 0xffff)));
  }

  private static boolean isNumber(String text, String digits, int lengthMax) {
    return !text.isEmpty()
        && text.length() <= lengthMax
        && text.chars().allMatch(c -> digits.indexOf(c) >= 0);
  }
}
